# Provides $vm/qemu/bin/qemu-system-x86_64. setup.sh sources this file.
#
# Before 8.1, one emulated CPU can go on with stale code while the kernel patches itself on another, as it does when a
# cgroup gets its first limit of some kind, and the kernel panics. So QEMU comes from Debian 13, with its own libraries.
install_qemu() (
  prefix=${vm%/*} suites=trixie
  # shellcheck source=deploy/private-tools.sh
  . "$here/../../deploy/private-tools.sh"
  suits() { true; }
  say "installing QEMU in $vm/qemu: runs the virtual machines"
  find_later qemu-system-x86 && fetch_later qemu-system-x86 || die "could not fetch QEMU (${unreachable:-$(tail -n 1 "$scratch/apt.log")})"
  usr=$scratch/root/usr
  mkdir -p "$vm"/qemu/{bin,share/qemu}
  cp "$usr"/share/{seabios/bios-256k,qemu/{kvmvapic,linuxboot_dma}}.bin "$vm/qemu/share/qemu/"
  bind_libraries "$usr/bin/qemu-system-x86_64" "$vm/qemu"
  mv "$usr/bin/qemu-system-x86_64" "$vm/qemu/bin/"
)
[ -x "$vm/qemu/bin/qemu-system-x86_64" ] || install_qemu
