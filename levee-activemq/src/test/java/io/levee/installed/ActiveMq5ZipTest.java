package io.levee.installed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** What the zip for ActiveMQ 5.19 holds. */
final class ActiveMq5ZipTest {

  private static final String ADAPTER =
      Zip.BROKER
          .file()
          .getFileName()
          .toString()
          .replaceFirst("activemq(.*)zip", "jms-adapter$1jar");

  /** So either zip can be unpacked over the other. */
  @Test
  void itDiffersFromTheReplicationZipOnlyInTheAdapter() throws IOException {
    Map<String, Long> five = checksums(Zip.BROKER_ACTIVEMQ5);
    Map<String, Long> six = checksums(Zip.BROKER_REPLICATION);
    long original = six.remove("lib/extra/" + ADAPTER);

    assertThat(five.remove("lib/extra/" + ADAPTER)).isNotNull().isNotEqualTo(original);
    assertThat(five.remove("levee/lib/" + ADAPTER)).isEqualTo(original);
    assertThat(five).isEqualTo(six);
  }

  @Test
  void theBrokersAdapterUsesJavaxJms() throws IOException {
    Map<String, String> files = contents(Zip.BROKER_ACTIVEMQ5.read().bytes("lib/extra/" + ADAPTER));

    // Descriptors, because an inlined constant leaves its class's name unused in the constant pool.
    assertThat(files.keySet())
        .anyMatch(name -> files.get(name).contains("Ljavax/jms/"))
        .noneMatch(name -> files.get(name).contains("Ljakarta/jms/"));
  }

  @Test
  void noOtherJarOfTheBrokerNeedsRewriting() throws IOException {
    Archive zip = Zip.BROKER_ACTIVEMQ5.read();
    Map<String, String> files = new HashMap<>();
    for (String jar : zip.files()) {
      if (jar.startsWith("lib/extra/levee-") && !jar.endsWith(ADAPTER)) {
        files.putAll(contents(zip.bytes(jar)));
      }
    }

    assertThat(files.keySet())
        .contains("io/levee/monitor/HttpListener.class")
        .filteredOn(name -> !name.startsWith("io/levee/dtx/narayana/")) // for clients
        .noneMatch(name -> files.get(name).contains("jakarta/jms/"));
  }

  private static Map<String, Long> checksums(Zip zip) throws IOException {
    try (ZipFile file = new ZipFile(zip.file().toFile())) {
      return new HashMap<>(file.stream().collect(toMap(ZipEntry::getName, ZipEntry::getCrc)));
    }
  }

  private static Map<String, String> contents(byte[] jar) throws IOException {
    Map<String, String> files = new HashMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(jar))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        files.put(entry.getName(), new String(in.readAllBytes(), ISO_8859_1));
      }
    }
    return files;
  }
}
