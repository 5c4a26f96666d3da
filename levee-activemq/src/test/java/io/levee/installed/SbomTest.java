package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the SBOM and the checksums beside each zip with that zip. */
@Tag("slow")
final class SbomTest {

  /** A part of a class's path, and the library that the class comes from. */
  private static final Map<String, String> BUNDLED =
      Map.ofEntries(
          Map.entry("/shaded/fdp/", "fastdoubleparser"),
          Map.entry("/shaded/meters/", "levee-micrometer"),
          Map.entry("/shaded/micrometer/common/", "micrometer-commons"),
          Map.entry("/shaded/micrometer/core/", "micrometer-core"),
          Map.entry("/shaded/micrometer/observation/", "micrometer-observation"),
          Map.entry("/shaded/micrometer/prometheusmetrics/", "micrometer-registry-prometheus"),
          Map.entry("/shaded/prometheus/metrics/config/", "prometheus-metrics-config"),
          Map.entry("/shaded/prometheus/metrics/core/", "prometheus-metrics-core"),
          Map.entry(
              "/shaded/prometheus/metrics/expositionformats/",
              "prometheus-metrics-exposition-textformats"),
          Map.entry("/shaded/prometheus/metrics/model/", "prometheus-metrics-model"),
          Map.entry("/shaded/prometheus/metrics/tracer/", "prometheus-metrics-tracer-common"),
          Map.entry("/thirdparty/com/codahale/", "metrics-core"),
          Map.entry("/thirdparty/com/google/common/", "guava"),
          Map.entry("/thirdparty/com/google/gson/", "gson"),
          Map.entry("/thirdparty/com/google/protobuf/", "protobuf-java"),
          Map.entry("/thirdparty/com/google/thirdparty/", "guava"),
          Map.entry("/thirdparty/io/grpc/", "grpc-core"),
          Map.entry("/thirdparty/io/netty/", "netty-common"),
          Map.entry("/thirdparty/io/perfmark/", "perfmark-api"),
          Map.entry("org/fusesource/hawtjni/", "hawtjni-runtime"),
          Map.entry("org/iq80/leveldb/", "leveldb-api"));

  /** The zips share most jars, and reading their classes is slow. */
  private static final Set<JsonNode> CHECKED = new HashSet<>();

  @ParameterizedTest
  @EnumSource
  void checksumsCoverTheZipAndItsSbom(Zip zip) throws Exception {
    String hash = sha256(Files.readAllBytes(zip.file()));
    Path sbom = beside(zip, ".cdx.json");

    assertThat(Files.readAllLines(beside(zip, ".sha256")))
        .containsExactly(
            hash + "  " + zip.file().getFileName(),
            sha256(Files.readAllBytes(sbom)) + "  " + sbom.getFileName());
    assertThat(sbom(zip).at("/metadata/component/hashes/0/content").asText()).isEqualTo(hash);
  }

  @ParameterizedTest
  @EnumSource
  void sbomListsExactlyTheJarsAndTheLibrariesInsideThem(Zip zip) throws Exception {
    Map<String, JsonNode> components = new TreeMap<>();
    for (JsonNode component : sbom(zip).get("components")) {
      components.put(component.at("/evidence/occurrences/0/location").asText(), component);
    }
    Archive archive = zip.read();
    List<String> jars = archive.files().stream().filter(name -> name.endsWith(".jar")).toList();
    assertThat(components.keySet()).isNotEmpty().containsExactlyElementsOf(jars);

    for (String jar : jars) {
      JsonNode component = components.get(jar);
      assertThat(jar)
          .endsWith(
              "/%s-%s.jar"
                  .formatted(component.get("name").asText(), component.get("version").asText()));
      assertThat(component.at("/hashes/0/content").asText()).isEqualTo(sha256(archive.bytes(jar)));
      if (!CHECKED.add(component)) {
        continue;
      }
      assertThat(component.path("components").findValuesAsText("name"))
          .as("libraries in %s", jar)
          .containsAll(bundledIn(archive.filesOf(jar)));
    }
  }

  @Test
  void theRewrittenAdapterHasItsClassifier() throws IOException {
    assertThat(sbom(Zip.BROKER_ACTIVEMQ5).get("components"))
        .filteredOn(component -> component.get("purl").asText().endsWith("?classifier=activemq5"))
        .map(component -> component.at("/evidence/occurrences/0/location").asText())
        .singleElement()
        .asString()
        .startsWith("lib/extra/levee-jms-adapter-");
  }

  /** Judges by the classes, whereas the build reads the jar's metadata. */
  private static Set<String> bundledIn(List<String> files) {
    Set<String> libraries = new TreeSet<>();
    for (String name : files) {
      if (!name.endsWith(".class")) {
        continue;
      }
      String part = BUNDLED.keySet().stream().filter(name::contains).findAny().orElse(null);
      if (part == null) {
        assertThat(name)
            .as("class of an unknown library")
            .doesNotContain("/shaded/", "/thirdparty/");
      } else {
        libraries.add(BUNDLED.get(part));
      }
    }
    return libraries;
  }

  private static JsonNode sbom(Zip zip) throws IOException {
    return new ObjectMapper().readTree(beside(zip, ".cdx.json").toFile());
  }

  private static Path beside(Zip zip, String suffix) {
    return zip.file().resolveSibling(zip.file().getFileName().toString().replace(".zip", suffix));
  }

  private static String sha256(byte[] bytes) throws NoSuchAlgorithmException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }
}
