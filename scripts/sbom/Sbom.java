import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Writes NAME.cdx.json, a CycloneDX SBOM, and NAME.sha256 beside each NAME.zip. Usage: {@code java
 * Sbom.java LIBRARIES VERSION ZIP...}.
 *
 * <p>It reads the finished zip, because Maven's dependency graph is neither the content of a zip
 * variant nor shows the libraries inside a jar.
 */
final class Sbom {

  private record Library(String group, String name, String version) {
    static Library parse(String coordinates) {
      String[] parts = coordinates.split("[:#;]", -1);
      return new Library(parts[0], parts[1], parts[2]);
    }

    String fileName() {
      return name + "-" + version + ".jar";
    }

    String purl() {
      return "pkg:maven/" + group + "/" + name + "@" + version;
    }
  }

  private final Path table;
  private final List<List<String>> rows;

  /** The zips share most jars, and reading the large ones is slow. */
  private final Map<String, String> described = new HashMap<>();

  private Sbom(Path table) throws IOException {
    this.table = table;
    this.rows =
        Files.readAllLines(table).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> List.of(line.split(" +")))
            .toList();
  }

  public static void main(String[] args) throws Exception {
    Sbom sbom = new Sbom(Path.of(args[0]));
    for (int i = 2; i < args.length; i++) {
      sbom.write(Path.of(args[i]), args[1]);
    }
  }

  private void write(Path zip, String version) throws IOException, NoSuchAlgorithmException {
    List<String> components = new ArrayList<>();
    try (FileSystem files = FileSystems.newFileSystem(zip)) {
      for (Path jar : find(files.getPath(""), ".jar")) {
        String key = jar + " " + Files.size(jar) + " " + Files.getAttribute(jar, "zip:crc");
        if (!described.containsKey(key)) {
          described.put(key, jar(jar));
        }
        components.add(described.get(key));
      }
    }
    String name = zip.getFileName().toString().replaceFirst("\\.zip$", "");
    String hash = sha256(zip);
    String product =
        object(
            field("type", "application"),
            field("group", "io.levee"),
            field("name", name.replace("-" + version, "")),
            field("version", version),
            licences("Apache-2.0"),
            hashes(hash));
    // No timestamp and no random serial number, so that the file is reproducible.
    String document =
        object(
            field("bomFormat", "CycloneDX"),
            field("specVersion", "1.6"),
            field("serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(hash.getBytes(UTF_8))),
            "\"version\": 1",
            "\"metadata\": " + object("\"component\": " + product),
            array("components", components));
    Path json = Files.writeString(zip.resolveSibling(name + ".cdx.json"), document + "\n");
    Files.writeString(
        zip.resolveSibling(name + ".sha256"),
        "%s  %s\n%s  %s\n".formatted(hash, zip.getFileName(), sha256(json), json.getFileName()));
  }

  private String jar(Path path) throws IOException, NoSuchAlgorithmException {
    String file = path.getFileName().toString();
    Set<Library> libraries = declaredLibraries(path);
    rows("jar", file).forEach(row -> libraries.add(Library.parse(row.get(2))));
    Library self =
        libraries.stream()
            .filter(library -> library.fileName().equals(file))
            .findFirst()
            .orElseThrow(() -> incomplete("the coordinates of " + file));
    libraries.remove(self);

    List<String> bundled = new ArrayList<>();
    libraries.forEach(library -> bundled.add(object(fields(library, ""))));
    for (List<String> row : rows("native", file)) {
      bundled.add(
          object(field("type", "library"), field("name", row.get(2)), licences(row.get(3))));
    }
    List<String> fields = fields(self, qualifiers(path));
    fields.add(hashes(sha256(path)));
    fields.add("\"evidence\": {\"occurrences\": [{" + field("location", path.toString()) + "}]}");
    if (!bundled.isEmpty()) {
      fields.add(array("components", bundled));
    }
    return object(fields);
  }

  /** Returns the end of the package URL of a jar that was built with a classifier, or "". */
  private static String qualifiers(Path jar) throws IOException {
    try (JarInputStream in = new JarInputStream(Files.newInputStream(jar))) {
      Manifest manifest = in.getManifest();
      String classifier =
          manifest == null ? null : manifest.getMainAttributes().getValue("Levee-Classifier");
      return classifier == null ? "" : "?classifier=" + classifier;
    }
  }

  /** Reads Maven's pom.properties, and the file that Micrometer's build writes instead. */
  private static Set<Library> declaredLibraries(Path jar) throws IOException {
    Set<Library> libraries = new TreeSet<>(Comparator.comparing(Library::purl));
    try (FileSystem files = FileSystems.newFileSystem(jar)) {
      for (Path file : find(files.getPath("META-INF"), ".properties")) {
        if (file.toString().matches("META-INF/maven/.*/pom\\.properties")) {
          Properties values = properties(file);
          libraries.add(
              new Library(
                  values.getProperty("groupId"),
                  values.getProperty("artifactId"),
                  values.getProperty("version")));
        } else if (file.toString().matches("META-INF/micrometer-.*\\.properties")) {
          Properties values = properties(file);
          libraries.add(Library.parse(values.getProperty("Implementation-Title")));
        }
      }
    }
    return libraries;
  }

  private static Properties properties(Path file) throws IOException {
    Properties values = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      values.load(in);
    }
    return values;
  }

  private static List<Path> find(Path directory, String suffix) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private List<List<String>> rows(String kind, String file) {
    List<List<String>> found =
        rows.stream()
            .filter(row -> row.get(0).equals(kind) && artifact(row.get(1)).equals(artifact(file)))
            .toList();
    if (found.stream().anyMatch(row -> !row.get(1).equals(file))) {
      throw incomplete("the contents of " + file + ", instead of those of its other version,");
    }
    return found;
  }

  private static String artifact(String file) {
    return file.replaceFirst("-\\d.*", "");
  }

  private List<String> fields(Library library, String qualifiers) {
    String licence =
        rows.stream()
            .filter(row -> row.get(0).equals("licence"))
            .filter(row -> (library.group() + ".").startsWith(row.get(1) + "."))
            .map(row -> row.get(2))
            .findFirst()
            .orElseThrow(() -> incomplete("the licence of " + library.purl()));
    return new ArrayList<>(
        List.of(
            field("type", "library"),
            field("group", library.group()),
            field("name", library.name()),
            field("version", library.version()),
            field("purl", library.purl() + qualifiers),
            licences(licence)));
  }

  private IllegalStateException incomplete(String what) {
    return new IllegalStateException("Cannot write the SBOM. Add " + what + " to " + table);
  }

  private static String sha256(Path file) throws IOException, NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return HexFormat.of().formatHex(digest.digest());
  }

  private static String licences(String id) {
    return "\"licenses\": [{\"license\": {" + field("id", id) + "}}]";
  }

  private static String hashes(String sha256) {
    return "\"hashes\": [{" + field("alg", "SHA-256") + ", " + field("content", sha256) + "}]";
  }

  private static String field(String name, String value) {
    return "\"" + name + "\": \"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  private static String array(String name, List<String> items) {
    return "\"" + name + "\": [\n" + String.join(",\n", items).indent(2) + "]";
  }

  private static String object(String... fields) {
    return object(List.of(fields));
  }

  private static String object(List<String> fields) {
    return "{\n" + String.join(",\n", fields).indent(2) + "}";
  }
}
