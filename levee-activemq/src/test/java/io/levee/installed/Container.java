package io.levee.installed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Stands in for a container runtime. It runs commands as PID 1 in a pod's network namespace, with
 * the user, environment and mounts of the rendered chart, and with this machine's Java as the base
 * image.
 *
 * @param directory holds {@code image}, the root file system, and a directory per volume
 * @param release the rendered chart
 */
record Container(Path directory, String pod, Manifest release) {

  private static final String BASE_IMAGE =
      """
      set -e
      mount --bind image image
      for path in /bin /dev /etc /lib /lib64 /sbin /usr "$JAVA_HOME"; do
        [ ! -e "$path" ] || { mkdir -p "image$path"; mount --rbind "$path" "image$path"; }
      done
      mkdir -p image/proc
      mount -t proc proc image/proc
      mount --bind hosts image/etc/hosts
      mount --bind nsswitch.conf image/etc/nsswitch.conf
      """;

  /** The pod's specification. */
  Manifest spec() {
    return release.object("StatefulSet", "mq").at("spec", "template", "spec");
  }

  Manifest broker() {
    return spec().at("containers").named("broker");
  }

  Path dataVolume() {
    return directory.resolve("data-" + pod);
  }

  Process start(List<String> command, Path output) throws IOException {
    List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", pod));
    line.addAll(List.of("unshare", "--mount", "--pid", "--fork", "sh", "-c", script(), "sh"));
    line.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment());
    return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  private String script() {
    Manifest user = spec().at("securityContext");
    StringBuilder script = new StringBuilder(BASE_IMAGE);
    for (Manifest mount : broker().list("volumeMounts")) {
      String source = source(mount.text("name"));
      String target = "image" + mount.text("mountPath");
      if (mount.at("subPath").value() == null) {
        script.append("mkdir -p %s\n".formatted(target));
      } else {
        source += "/" + mount.text("subPath");
      }
      if (mount.text("readOnly").equals("true")) {
        script.append("chgrp -R %d %s\n".formatted(user.number("fsGroup"), source));
        script.append("mount --bind -o ro %s %s\n".formatted(source, target));
      } else {
        script.append("install -d -m 2770 -g %d %s\n".formatted(user.number("fsGroup"), source));
        script.append("mount --bind %s %s\n".formatted(source, target));
      }
    }
    if (broker().text("securityContext", "readOnlyRootFilesystem").equals("true")) {
      script.append("mount -o remount,bind,ro image\n");
    }
    return script
        + "exec chroot image env -C /opt/activemq setpriv --no-new-privs --bounding-set=-all"
        + " --clear-groups --reuid=%d --regid=%d \"$@\""
            .formatted(user.number("runAsUser"), user.number("runAsGroup"));
  }

  private String source(String volume) {
    return switch (volume) {
      case "tls" -> "secret";
      case "levee-client-tls" -> "mq-client-tls";
      case "config" -> "config";
      default -> volume + "-" + pod;
    };
  }

  /** The image's variables, and then the chart's, which may refer to earlier ones. */
  Map<String, String> environment() throws IOException {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("JAVA_HOME", System.getProperty("java.home"));
    Path containerfile = directory.resolve("image/opt/activemq/levee/deploy/Containerfile");
    for (String line : Files.readAllLines(containerfile)) {
      if (line.startsWith("ENV ")) {
        String[] entry = line.substring("ENV ".length()).split("=", 2);
        variables.put(
            entry[0],
            entry[1].replace("\"", "").replace("${PATH}", "/usr/sbin:/usr/bin:/sbin:/bin"));
      }
    }
    for (Manifest variable : broker().list("env")) {
      variables.put(variable.text("name"), value(variable, variables));
    }
    return variables;
  }

  private String value(Manifest variable, Map<String, String> earlier) throws IOException {
    if (variable.text("valueFrom", "fieldRef", "fieldPath").equals("metadata.name")) {
      return pod;
    }
    Manifest map = variable.at("valueFrom", "configMapKeyRef");
    if (map.value() != null) {
      return release.object("ConfigMap", map.text("name")).text("data", map.text("key"));
    }
    Manifest secret = variable.at("valueFrom", "secretKeyRef");
    if (secret.value() != null) {
      String files = secret.text("name").equals("mq-tls") ? "secret" : secret.text("name");
      return Files.readString(directory.resolve(files).resolve(secret.text("key")));
    }
    String value = (String) variable.at("value").value();
    for (Map.Entry<String, String> entry : earlier.entrySet()) {
      value = value.replace("$(" + entry.getKey() + ")", entry.getValue());
    }
    return value;
  }
}
