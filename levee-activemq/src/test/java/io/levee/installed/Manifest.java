package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;

/** The Kubernetes objects that Helm renders, or a part of them. */
record Manifest(Object value) {

  /** Renders the chart in {@code home} with the manual's command, and further options. */
  static Manifest render(Path home, String options) throws Exception {
    String install = ManualPage.in(home, "kubernetes.md").example("helm install");
    String template = install.lines().findFirst().orElseThrow().replace("install", "template");
    Terminal.Result result = new Terminal(home, home).run(template + " " + options);
    assertThat(result.status()).as(result.err()).isZero();
    List<Object> objects = new ArrayList<>();
    new Yaml().loadAll(result.out()).forEach(objects::add);
    return new Manifest(objects);
  }

  /** The value at a path of keys, which holds null if one of them is missing. */
  Manifest at(String... keys) {
    Object current = value;
    for (String key : keys) {
      current = current == null ? null : ((Map<?, ?>) current).get(key);
    }
    return new Manifest(current);
  }

  String text(String... keys) {
    return String.valueOf(at(keys).value());
  }

  int number(String... keys) {
    return (Integer) at(keys).value();
  }

  List<Manifest> list(String... keys) {
    return ((List<?>) at(keys).value()).stream().map(Manifest::new).toList();
  }

  /** The item of this list that has {@code name}. */
  Manifest named(String name) {
    return list().stream().filter(item -> item.text("name").equals(name)).findFirst().orElseThrow();
  }

  Manifest object(String kind, String name) {
    return list().stream()
        .filter(object -> object.text("kind").equals(kind))
        .filter(object -> object.text("metadata", "name").equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
  }

  /** The release's {@code activemq.xml}. */
  String configuration() {
    return object("ConfigMap", "mq-config").text("data", "activemq.xml");
  }
}
