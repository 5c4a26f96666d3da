# Shared by scripts/on-activemq and scripts/spring-service, which source it after setting $name and $root.
module=$root/testing/faults
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
java=("${bin}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Djava.io.tmpdir=${TMPDIR:-/tmp}")
classpath=${LEVEE_FAULT_CLASSPATH:-}

fail() {
  echo "$name: $1" >&2
  exit 3
}

command -v "${bin}java" >/dev/null || fail "JDK 25 or later is needed"
