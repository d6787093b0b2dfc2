// The users of a lived-in cluster.
//
// "client ask" reads its streams as JSON from the first line of standard input. Each sends ten
// requests a second and never repeats one, apart from what client-go does by itself. When standard
// input ends, it prints what failed.
//
// "client admit CERTIFICATE KEY" is an admission webhook that allows everything.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	dns "golang.org/x/net/dns/dnsmessage"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

const (
	interval   = 100 * time.Millisecond
	timeout    = 10 * time.Second
	apiTimeout = 60 * time.Second
	object     = "steady" // a ConfigMap of the default namespace
	firstPort  = 20000    // of the DNS queries; the kernel and NodePorts use higher ones
	ports      = 10000
)

type stream struct {
	Name, Kind, Address, Kubeconfig string
}

type tally struct {
	mutex    sync.Mutex
	last     time.Time
	Requests int      `json:"requests"`
	Failures []string `json:"failures"`
	Gap      float64  `json:"gap"` // the most seconds between two successes
}

func (t *tally) count(err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.Requests++
	if err != nil {
		t.Failures = append(t.Failures, time.Now().UTC().Format("15:04:05.0 ")+err.Error())
		return
	}
	t.Gap = max(t.Gap, time.Since(t.last).Seconds())
	t.last = time.Now()
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// The dialer is the usual one, but setting it keeps client-go from sharing one connection between the streams.
func connect(s stream) *typed.CoreV1Client {
	config := must(clientcmd.BuildConfigFromFlags("https://"+s.Address, s.Kubeconfig))
	config.QPS = -1
	config.Dial = (&net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}).DialContext
	return must(typed.NewForConfig(config))
}

func write(s stream) func() error {
	maps := connect(s).ConfigMaps("default")
	return func() error {
		ctx, cancel := context.WithTimeout(context.Background(), apiTimeout)
		defer cancel()
		patch := fmt.Appendf(nil, `{"data": {"written": "%d"}}`, time.Now().UnixNano())
		_, err := maps.Patch(ctx, object, types.MergePatchType, patch, meta.PatchOptions{})
		return err
	}
}

func get(s stream) func() error {
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	return func() error {
		response, err := client.Get("http://" + s.Address)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		_, err = io.ReadAll(response.Body)
		return err
	}
}

// One query in one datagram; Go's resolver would try again. Each query has a source port of its own,
// since conntrack sends a port that was used in the last 30 s to the same pod, whatever the Service says.
func resolve(s stream) func() error {
	name := dns.MustNewName("kubernetes.default.svc.cluster.local.")
	query := must((&dns.Message{Questions: []dns.Question{{Name: name, Type: dns.TypeA, Class: dns.ClassINET}}}).Pack())
	server := must(net.ResolveUDPAddr("udp", s.Address))
	var sent atomic.Int64
	return func() error {
		socket := must(net.DialUDP("udp", &net.UDPAddr{Port: firstPort + int(sent.Add(1)%ports)}, server))
		defer socket.Close()
		socket.SetDeadline(time.Now().Add(timeout))
		if _, err := socket.Write(query); err != nil {
			return err
		}
		datagram := make([]byte, 512)
		size, err := socket.Read(datagram)
		if err != nil {
			return err
		}
		var answer dns.Message
		if err := answer.Unpack(datagram[:size]); err != nil || len(answer.Answers) == 0 {
			return fmt.Errorf("no address: %v", answer.RCode)
		}
		return nil
	}
}

// Each event counts as a success, so its gap is how long a controller would have been blind. client-go
// reconnects by itself, so a watch has failed only if it does not see a last write at the end.
func watch(ctx context.Context, s stream, t *tally) {
	client := connect(s)
	source := cache.NewListWatchFromClient(client.RESTClient(), "configmaps", "default",
		fields.OneTermEqualSelector("metadata.name", object))
	store, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: source,
		ObjectType:    &core.ConfigMap{},
		Handler:       cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, _ any) { t.count(nil) }},
	})
	stop := make(chan struct{})
	defer close(stop)
	go informer.Run(stop)
	<-ctx.Done()

	last, cancel := context.WithTimeout(context.Background(), 2*apiTimeout)
	defer cancel()
	mark := fmt.Sprint(time.Now().UnixNano())
	patch := fmt.Appendf(nil, `{"data": {"watched": %q}}`, mark)
	_, err := client.ConfigMaps("default").Patch(last, object, types.MergePatchType, patch, meta.PatchOptions{})
	for ; err == nil; err = last.Err() {
		if seen, found, _ := store.GetByKey("default/" + object); found && seen.(*core.ConfigMap).Data["watched"] == mark {
			return
		}
		time.Sleep(interval)
	}
	t.count(fmt.Errorf("the watch did not see the last write: %w", err))
}

// A request that hangs does not hold up the next, unless it is a write: writes to one object that
// overlap conflict with each other, until none succeeds.
func repeat(ctx context.Context, s stream, t *tally) {
	request := map[string]func(stream) func() error{"write": write, "http": get, "dns": resolve}[s.Kind](s)
	var pending sync.WaitGroup
	for ; ctx.Err() == nil; time.Sleep(interval) {
		pending.Go(func() { t.count(request()) })
		if s.Kind == "write" {
			pending.Wait()
		}
	}
	pending.Wait()
}

func ask() {
	input := bufio.NewReader(os.Stdin)
	var streams []stream
	must(0, json.Unmarshal(must(input.ReadBytes('\n')), &streams))
	ctx, stop := context.WithCancel(context.Background())
	tallies := map[string]*tally{}
	var running sync.WaitGroup
	for _, s := range streams {
		t := &tally{last: time.Now(), Failures: []string{}}
		tallies[s.Name] = t
		if s.Kind == "watch" {
			running.Go(func() { watch(ctx, s, t) })
		} else {
			running.Go(func() { repeat(ctx, s, t) })
		}
	}
	must(io.Copy(io.Discard, input))
	ended := time.Now()
	stop()
	running.Wait()
	for _, t := range tallies {
		t.Gap = max(t.Gap, ended.Sub(t.last).Seconds())
	}
	must(0, json.NewEncoder(os.Stdout).Encode(tallies))
}

func admit(writer http.ResponseWriter, request *http.Request) {
	var review struct{ Request struct{ UID string } }
	if err := json.NewDecoder(request.Body).Decode(&review); err != nil {
		http.Error(writer, err.Error(), http.StatusBadRequest)
		return
	}
	writer.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(writer, `{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
		"response": {"uid": %q, "allowed": true}}`, review.Request.UID)
}

func main() {
	if len(os.Args) == 4 && os.Args[1] == "admit" {
		log.Fatal(http.ListenAndServeTLS(":8443", os.Args[2], os.Args[3], http.HandlerFunc(admit)))
	}
	ask()
}
