# Shared by the campaign scripts, which source it after setting $name and $root.
# A script can then set another $module, and the $profile that has it.
module=$root/testing/faults
profile=
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
java=("${bin}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Djava.io.tmpdir=${TMPDIR:-/tmp}")
classpath=${LEVEE_FAULT_CLASSPATH:-}

fail() {
  echo "$name: $1" >&2
  exit 3
}

# Builds $module, and sets $classpath to its classes and the jars whose names start with one of the arguments.
build() {
  (cd "$root" && mvn -B -q -ntp -Dmaven.test.skip=true -Dmaven.javadoc.skip=true ${profile:+"-P$profile"} -pl "${module#"$root"/}" -am package) >&2 || fail "the build failed"
  classpath=$module/target/classes
  for prefix in "$@"; do
    classpath+=$(printf ':%s' "$module/target/lib/$prefix"*.jar)
  done
}

command -v "${bin}java" >/dev/null || fail "JDK 17 or later is needed"
