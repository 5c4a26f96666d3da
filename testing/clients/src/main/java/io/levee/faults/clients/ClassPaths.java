package io.levee.faults.clients;

import io.levee.faults.OtherCheckout;
import io.levee.faults.clients.model.Stack;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the class paths of the child processes from this process's own. */
final class ClassPaths {

  static final String OWN = System.getProperty("java.class.path");

  private static final List<String> HARNESS_JARS =
      List.of(
          "levee-client-matrix", "levee-fault-tests", "levee-store-testkit", "levee-test-brokers");

  private ClassPaths() {}

  /** Replaces all of ActiveMQ with an old client, unless the version is the current one. */
  static String worker(String clientVersion) throws IOException {
    if (clientVersion.equals(Stack.CURRENT_CLIENT)) {
      return OWN;
    }
    Path jar = target().resolve("old-clients/activemq-client-" + clientVersion + ".jar");
    if (!Files.isRegularFile(jar)) {
      throw new IOException(jar + " is missing. Build testing/clients with Maven.");
    }
    return join(Stream.of(jar), own().filter(entry -> !name(entry).startsWith("activemq-")));
  }

  /** Replaces the product's jars with those of a checkout. The harness and ActiveMQ stay. */
  static String broker(OtherCheckout checkout) throws IOException {
    Path lib = checkout.faults().resolve("target/lib");
    if (!Files.isDirectory(lib)) {
      throw new IOException("The checkout has no " + lib + ". Build it with mvn package.");
    }
    try (Stream<Path> jars = Files.list(lib)) {
      return join(jars.filter(ClassPaths::isProduct), own().filter(entry -> !isProduct(entry)));
    }
  }

  private static boolean isProduct(Path entry) {
    return name(entry).startsWith("levee-")
        && HARNESS_JARS.stream().noneMatch(name(entry)::startsWith);
  }

  private static Path target() throws IOException {
    try {
      return Path.of(ClassPaths.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .getParent();
    } catch (URISyntaxException e) {
      throw new IOException("Cannot locate the classes of the client matrix", e);
    }
  }

  private static Stream<Path> own() {
    return Stream.of(OWN.split(File.pathSeparator)).map(Path::of);
  }

  private static String name(Path entry) {
    return entry.getFileName().toString();
  }

  private static String join(Stream<Path> first, Stream<Path> rest) {
    return Stream.concat(first, rest)
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }
}
