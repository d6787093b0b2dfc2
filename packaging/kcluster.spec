Name:           kcluster
Version:        0.2.0
Release:        1%{?dist}
Summary:        Bootstrap and manage Kubernetes clusters
License:        Apache-2.0
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  cmake >= 3.22, ninja-build, gcc-c++ >= 11, pkgconf, protobuf-compiler
BuildRequires:  cli11-devel, libcurl-devel, openssl-devel >= 3.0, yaml-cpp-devel, json-devel, fmt-devel
BuildRequires:  spdlog-devel, systemd-devel, systemd-rpm-macros, protobuf-lite-devel, grpc-devel, libarchive-devel, dtl-devel
BuildRequires:  expat-devel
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
%cmake -G Ninja -DCMAKE_BUILD_TYPE=Release -DKCLUSTER_TESTS=OFF
%cmake_build

%install
install -D -p -m 0755 %{_vpath_builddir}/kcluster %{buildroot}%{_bindir}/kcluster
install -D -p -m 0644 packaging/10-kcluster.conf %{buildroot}%{_unitdir}/kubelet.service.d/10-kcluster.conf
install -d %{buildroot}%{_prefix}/lib/kcluster
ln -s ../../bin/kcluster %{buildroot}%{_prefix}/lib/kcluster/kubeadm
program=%{buildroot}%{_bindir}/kcluster
$program man --output-dir %{buildroot}%{_mandir}/man1
install -d %{buildroot}%{_datadir}/{bash-completion/completions,zsh/site-functions,fish/vendor_completions.d}
$program completion bash > %{buildroot}%{_datadir}/bash-completion/completions/kcluster
$program completion zsh > %{buildroot}%{_datadir}/zsh/site-functions/_kcluster
$program completion fish > %{buildroot}%{_datadir}/fish/vendor_completions.d/kcluster.fish
install -d %{buildroot}%{_datadir}/kcluster
install -p -m 0755 scripts/setup-container.sh scripts/setup-kubetools.sh scripts/upgrade-runtime.sh %{buildroot}%{_datadir}/kcluster
install -p -m 0644 scripts/setup-common.sh packaging/alerts.yaml %{buildroot}%{_datadir}/kcluster

%check
%{buildroot}%{_bindir}/kcluster version

%files
%license LICENSE
%doc README.md CHANGELOG.md
%{_bindir}/kcluster
%{_prefix}/lib/kcluster/
%{_unitdir}/kubelet.service.d/10-kcluster.conf
%{_datadir}/kcluster/
%{_mandir}/man1/kcluster*.1*
%{_datadir}/bash-completion/completions/kcluster
%{_datadir}/zsh/site-functions/_kcluster
%{_datadir}/fish/vendor_completions.d/kcluster.fish

%changelog
* Sun Dec 27 2026 The kcluster project <packages@kcluster.invalid> - 0.2.0-1
- See CHANGELOG.md.

* Sun Nov 22 2026 The kcluster project <packages@kcluster.invalid> - 0.1.0-1
- First release.
