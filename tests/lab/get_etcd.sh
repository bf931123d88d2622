#!/bin/sh
# Unpack etcd 3.5 from Debian 13 into the folder $1, because Debian 12 has only etcd 3.4.
# apt checks Debian's signature. It gets its own lists here, so it needs no root and doesn't change the system.
set -eu
target=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial
echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main' >sources.list

private_apt() {
  apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$work/lists" \
    -o Dir::State::Status=/dev/null -o Dir::Cache="$work" -o APT::Sandbox::User=root "$@"
}
private_apt update
private_apt download etcd-server etcd-client
for package in *.deb; do dpkg-deb --extract "$package" .; done
usr/bin/etcd --version >/dev/null # An old C library can't run it.
mv usr/bin/* "$target"
