# Passes containerd off as CRI-O: relays the CRI, and changes the name and the version in its response to Version.
use strict;
use IO::Socket::UNIX;

my ($path) = @ARGV;
my ($version) = `crio --version` =~ /([\d.]+)$/;
my $fields = "\x12\x05cri-o\x1a" . chr(length $version) . $version;

# An unknown field keeps the length, so that HTTP/2's frames stay as they are.
sub disguised {
  my $rest = length($_[0]) - length($fields) - 2;
  return $fields . "\x7a" . chr($rest) . "\0" x $rest;
}

unlink $path;
$SIG{CHLD} = 'IGNORE';
my $listener = IO::Socket::UNIX->new(Local => $path, Listen => 64) or die "$path: $!";
while (1) {
  my $client = $listener->accept or next;
  next if fork;
  my $server = IO::Socket::UNIX->new(Peer => '/run/containerd/containerd.sock') or exit 1;
  my ($from, $to) = fork ? ($server, $client) : ($client, $server);
  while (sysread $from, my $bytes, 1 << 20) {
    $bytes =~ s/(\x12\x0acontainerd\x1a.[!-~]+?)(?=\x22\x02v1)/disguised($1)/se;
    print $to $bytes;
  }
  shutdown $to, 2;
  exit;
}
