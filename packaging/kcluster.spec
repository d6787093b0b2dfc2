# scripts/package defines `revision`, and `program` for one that is built already. `native_program` then writes the
# manual and the completions, and `other_program` is that of the other architecture.
%{!?revision:%global revision 1}
%if %{defined program}
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global __requires_exclude_from ^%{_prefix}/lib/kcluster/
%endif

Name:           kcluster
Version:        0.4.0
Release:        %{revision}%{?dist}
Summary:        Bootstrap and manage Kubernetes clusters
License:        Apache-2.0
Source0:        %{name}-%{version}.tar.gz

%if %{undefined program}
BuildRequires:  cmake >= 3.22, ninja-build, gcc-c++ >= 11, pkgconf, protobuf-compiler
BuildRequires:  cli11-devel, libcurl-devel, openssl-devel >= 3.0, yaml-cpp-devel, json-devel, fmt-devel
BuildRequires:  spdlog-devel, systemd-devel, protobuf-lite-devel, grpc-devel, libarchive-devel, dtl-devel
BuildRequires:  expat-devel
%endif
Requires:       libcurl.so.4()(64bit)
Recommends:     iproute, nftables
Suggests:       containerd, kubelet

%description
kcluster turns machines with a container runtime and a kubelet into a
Kubernetes cluster, and manages it: upgrades, backups, restores,
certificates. It keeps kubeadm's commands, flags, files and configuration,
so that a cluster can pass between both tools.

%prep
%autosetup

%build
%if %{undefined program}
%cmake -G Ninja -DCMAKE_BUILD_TYPE=Release -DKCLUSTER_TESTS=OFF
%cmake_build
%endif

%install
install -D -p -m 0755 %{?program}%{!?program:%{_vpath_builddir}/kcluster} %{buildroot}%{_bindir}/kcluster
install -D -p -m 0644 packaging/10-kcluster.conf %{buildroot}%{_prefix}/lib/systemd/system/kubelet.service.d/10-kcluster.conf
install -d %{buildroot}%{_prefix}/lib/kcluster
ln -s ../../bin/kcluster %{buildroot}%{_prefix}/lib/kcluster/kubeadm
%{?other_program:install -p -m 0644 %{other_program} %{buildroot}%{_prefix}/lib/kcluster}
program=%{?native_program}%{!?native_program:%{buildroot}%{_bindir}/kcluster}
$program man --output-dir %{buildroot}%{_mandir}/man1
gzip -9n %{buildroot}%{_mandir}/man1/*.1
for shell in bash-completion/completions zsh/site-functions fish/vendor_completions.d; do
  install -d %{buildroot}%{_datadir}/$shell
done
$program completion bash > %{buildroot}%{_datadir}/bash-completion/completions/kcluster
$program completion zsh > %{buildroot}%{_datadir}/zsh/site-functions/_kcluster
$program completion fish > %{buildroot}%{_datadir}/fish/vendor_completions.d/kcluster.fish
install -d %{buildroot}%{_datadir}/kcluster
install -p -m 0755 scripts/node/setup-container.sh scripts/node/setup-kubetools.sh scripts/node/upgrade-runtime.sh %{buildroot}%{_datadir}/kcluster
install -p -m 0644 scripts/node/setup-common.sh packaging/alerts.yaml %{buildroot}%{_datadir}/kcluster

%preun
# The timers run a program that is about to be gone.
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
  for link in /etc/systemd/system/*.wants/kcluster-*.timer; do
    if [ -e "$link" ]; then
      systemctl disable --now "$(basename "$link")" || true
    fi
  done
fi

%files
%license LICENSE
%doc README.md CHANGELOG.md SECURITY.md docs examples
%{_bindir}/kcluster
%{_prefix}/lib/kcluster/
%{_prefix}/lib/systemd/system/kubelet.service.d/10-kcluster.conf
%{_datadir}/kcluster/
%{_mandir}/man1/kcluster*.1*
%{_datadir}/bash-completion/completions/kcluster
%{_datadir}/zsh/site-functions/_kcluster
%{_datadir}/fish/vendor_completions.d/kcluster.fish

%changelog
* Tue Jan 05 2027 The kcluster project - 0.4.0-1
- See CHANGELOG.md.

* Sat Jan 02 2027 The kcluster project - 0.3.0-1
- See CHANGELOG.md.

* Sun Dec 27 2026 The kcluster project - 0.2.0-1
- See CHANGELOG.md.

* Sun Nov 22 2026 The kcluster project - 0.1.0-1
- First release.
