package io.levee.installed;

import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * An installation of ActiveMQ, put together from its published jars because its own archive is not
 * published where those are.
 *
 * @param home its directory, with {@code bin}, {@code conf} and {@code lib}; brokers read it
 * @param data the one directory that its brokers write
 * @param runsAsNobody whether its brokers run as {@link #NOBODY}
 */
record Installation(Path home, Path data, boolean runsAsNobody) {

  /** Who runs the brokers when the tests run as root: nobody, as it is called on Linux. */
  static final String NOBODY = "65534";

  private static final String LAUNCHER = "org/apache/activemq/console/Main";

  /** Makes an installation, with a data directory beside it, in {@code directory}. */
  static Installation make(Path directory) throws IOException {
    return make(directory, ActiveMq.BUILT);
  }

  static Installation make(Path directory, ActiveMq version) throws IOException {
    return create(directory, version, Platform.isRoot());
  }

  /** Makes an installation with the released archive unpacked over it. */
  static Installation withLevee(Path directory) throws IOException {
    Installation installation = make(directory);
    installation.addLevee();
    return installation;
  }

  /** Makes one without a change of user, which needs setpriv and a JDK that others can read. */
  static Installation makeForThisUser(Path directory) throws IOException {
    return create(directory, ActiveMq.BUILT, false);
  }

  private static Installation create(Path directory, ActiveMq version, boolean runsAsNobody)
      throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path data = Files.createDirectory(directory.resolve("its data"));
    if (runsAsNobody) {
      UserPrincipalLookupService users = data.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(data, users.lookupPrincipalByName(NOBODY));
    }
    return new Installation(install(version, directory.resolve("the broker")), data, runsAsNobody);
  }

  /** Installs another version beside this one, without Levee, on the same data directory. */
  Installation upgradeTo(ActiveMq version) throws IOException {
    return new Installation(
        install(version, home.resolveSibling(version.name())), data, runsAsNobody);
  }

  private static Path install(ActiveMq version, Path home) throws IOException {
    Files.createDirectories(home.resolve("bin"));
    Files.createDirectories(home.resolve("conf"));
    for (Map.Entry<String, Path> library : version.jars().entrySet()) {
      Path jar = library.getValue();
      Path target = home.resolve(library.getKey());
      Files.createDirectories(target.getParent());
      Files.copy(jar, target);
      if (jar.getFileName().toString().startsWith("activemq-console")) {
        writeLauncher(jar, home.resolve("bin/activemq.jar"));
      }
    }
    Path logging = Path.of("conf", "log4j2.properties");
    Files.copy(Path.of("src/test/installation").resolve(logging), home.resolve(logging));
    return home;
  }

  /** The launcher is the console's main class in a jar of its own, as ActiveMQ builds it. */
  private static void writeLauncher(Path console, Path launcher) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, LAUNCHER.replace('/', '.'));
    try (JarFile source = new JarFile(console.toFile());
        OutputStream file = Files.newOutputStream(launcher);
        JarOutputStream target = new JarOutputStream(file, manifest)) {
      for (JarEntry entry :
          source.stream().filter(e -> e.getName().startsWith(LAUNCHER)).toList()) {
        target.putNextEntry(new JarEntry(entry.getName()));
        source.getInputStream(entry).transferTo(target);
      }
    }
  }

  /** Unpacks the released archive over it, and lets nobody write its libraries from then on. */
  void addLevee() throws IOException {
    addLevee(Zip.BROKER.forThisPlatform());
  }

  /** The same with {@code zip}. */
  void addLevee(Zip zip) throws IOException {
    zip.unpackInto(home);
    try (Stream<Path> files = Files.walk(home.resolve("lib"))) {
      for (Path file : files.toList()) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r-xr-xr-x"));
      }
    }
  }

  /** A shell in the data directory, with this installation's command. */
  Terminal terminal() {
    return new Terminal(data, home.resolve("bin/levee"));
  }

  /** Starts a line of a {@link Terminal} that runs the command as the brokers' user. */
  String leveeAsOwner() {
    return runsAsNobody
        ? "setpriv --reuid=%1$s --regid=%1$s --clear-groups \"$LEVEE\"".formatted(NOBODY)
        : "levee";
  }

  /** Writes the broker's configuration. */
  void configure(Configuration configuration) throws IOException {
    configure("activemq.xml", configuration);
  }

  void configure(String name, Configuration configuration) throws IOException {
    Files.writeString(home.resolve("conf").resolve(name), configuration.text());
  }
}
