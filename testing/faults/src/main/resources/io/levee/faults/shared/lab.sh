#!/bin/bash
# The inside of a lab: a file server, and the client hosts a and b.
# Each host has its own network namespace and mount, and so its own caches and lease. A process is on the host whose mount it uses.
#
# As init, it sets the lab up, runs the campaign and powers off. With the argument "serve", it runs the commands on standard input.
# The file "settings" beside it sets $protocol, $options, $lease and the array $campaign.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8
work=${0%/*}
lab=/run/lab
source "$work/settings"
declare -A subnet=([a]=192.0.2 [b]=198.51.100)

prepare_kernel() {
  mount -t sysfs sysfs /sys
  mount -t tmpfs tmpfs /run
  mkdir -p $lab/{a,b,export,tmp,lib}
  # The kernel loads modules on demand, and Debian keeps this kernel's outside /lib/modules.
  ln -s /usr/lib/uml/modules $lab/lib/modules
  printf '#!/bin/sh\nexec modprobe --dirname %s "$@"\n' $lab >$lab/modprobe
  chmod +x $lab/modprobe
  echo $lab/modprobe >/proc/sys/kernel/modprobe
  hostname localhost
  ip link set lo up
  mount -o noinit_itable /dev/ubda $lab/export
}

add_host() {
  ip netns add "$1"
  ip link add "host-$1" up type veth peer name server netns "$1"
  ip address add "${subnet[$1]}.1/24" dev "host-$1"
  printf '%s\n' "address add ${subnet[$1]}.2/24 dev server" "link set server up" "link set lo up" | ip -netns "$1" -batch -
}

# NFS derives the client's identity from the host name.
mount_on() {
  local host=$1
  shift
  nsenter "--net=/run/netns/$host" unshare --uts sh -c 'hostname "$0" && mount "$@"' "host-$host" "$@" "$lab/$host"
}

nfs_prepare() {
  $lab/modprobe nfsd
  mount -t nfsd nfsd /proc/fs/nfsd
  mount -t tmpfs tmpfs /var/lib/nfs
  mkdir /var/lib/nfs/v4recovery # lets the clients reclaim their locks after a restart
  touch /var/lib/nfs/etab
  exportfs -i -o rw,sync,no_root_squash,no_subtree_check,fsid=root "*:$lab/export"
  rpc.mountd --no-nfs-version 3
}

nfs_start() { rpc.nfsd --no-nfs-version 3 --lease-time "$lease" --grace-time "$lease" 8; }

nfs_stop() { rpc.nfsd 0; }

nfs_mount() { mount_on "$1" -t nfs -o "$options" "${subnet[$1]}.1:/"; }

# Linux keeps the locks of an expired client until another client wants them. Other servers drop them, as this does.
nfs_expire() {
  local client
  for client in /proc/fs/nfsd/clients/*; do
    if grep -qF "\"${subnet[$1]}.2:" "$client/info"; then
      echo expire >"$client/ctl"
    fi
  done
}

smb_prepare() {
  mkdir -p $lab/samba /run/samba
  mount -t tmpfs tmpfs /var/log
  mkdir /var/log/samba
  cat >$lab/smb.conf <<EOF
[global]
  server role = standalone server
  smb ports = 445
  load printers = no
  map to guest = bad user
  guest account = root
  log file = $work/samba.log
  pid directory = $lab/samba
  private dir = $lab/samba
  state directory = $lab/samba
  cache directory = $lab/samba
[export]
  path = $lab/export
  guest ok = yes
  writeable = yes
EOF
}

smb_listens() { [[ $(ss -Hltn 'sport = 445') ]]; }

smb_start() {
  smbd --daemon --configfile $lab/smb.conf || return
  until smb_listens; do sleep 0.5; done
}

smb_stop() {
  kill -KILL -- "-$(<$lab/samba/smbd.pid)" || return
  rm $lab/samba/smbd.pid
  while smb_listens; do sleep 0.5; done
}

smb_mount() { mount_on "$1" -t cifs -o "guest,$options" "//${subnet[$1]}.1/export"; }

# SMB has no lease on locks: they last until the server gives up the connection. Samba has one process for each.
smb_expire() {
  local pid
  for pid in $(ss -Htnp dst "${subnet[$1]}.2" | grep -oP 'pid=\K\d+' | sort -u); do
    kill -TERM "$pid"
  done
}

drop_requests() { ip -netns "$1" route add blackhole "${subnet[$1]}.1"; }

drop_replies() { ip route add blackhole "${subnet[$1]}.2"; }

reconnect() { ip route flush type blackhole && ip -netns "$1" route flush type blackhole; }

set_up() {
  prepare_kernel
  if [[ -d $work/aged ]]; then
    cp -a "$work/aged" $lab/export/store
  fi
  add_host a
  add_host b
  "${protocol}_prepare"
  "${protocol}_start"
  "${protocol}_mount" a
  "${protocol}_mount" b
  grep " $lab/[ab] " /proc/mounts
}

if [[ ${1:-} == serve ]]; then
  while read -ra words; do
    "${words[@]}" </dev/null >>"$work/lab.log" 2>&1
    echo $?
  done
  exit
fi

mount -t proc proc /proc
mount -t hostfs -o "$work" hostfs "$work" # the rest of the machine's files is read-only
cd "$work" || exit
exec 3>&1 >>lab.log 2>&1
(
  set -eo pipefail
  set_up
  "${campaign[@]}" | sed -u 's/^/campaign: /' >&3
  if [[ -d $lab/export/store ]]; then
    cp -a $lab/export/store store
  fi
  touch finished
)
dmesg >kernel.log
echo o >/proc/sysrq-trigger
sleep infinity
