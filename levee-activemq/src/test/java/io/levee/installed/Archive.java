package io.levee.installed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** A zip or jar file, read into memory: its files by their names. */
record Archive(Map<String, byte[]> files) {

  /** The archive that this module has built. */
  static Archive released() throws IOException {
    return Zip.BROKER.read();
  }

  static Archive read(InputStream source) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(source)) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        if (!entry.isDirectory()) {
          files.put(entry.getName(), zip.readAllBytes());
        }
      }
    }
    return new Archive(files);
  }

  String text(String name) {
    return new String(files.get(name), UTF_8);
  }

  /** The contents of the jars that a broker loads from this archive. */
  List<Archive> brokerJars() throws IOException {
    List<Archive> jars = new ArrayList<>();
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      if (file.getKey().startsWith("lib/")) {
        jars.add(read(new ByteArrayInputStream(file.getValue())));
      }
    }
    return jars;
  }

  /** What a class loader looks up in this jar: its packages, resources and service files. */
  Set<String> exports() {
    Set<String> names = new TreeSet<>();
    for (String name : files.keySet()) {
      if (name.startsWith("META-INF/") && !name.matches("META-INF/(services|native)/.*")) {
        continue;
      }
      if (!name.endsWith(".class")) {
        names.add(name);
      } else if (name.contains("/")) {
        names.add(name.substring(0, name.lastIndexOf('/')).replace('/', '.'));
      }
    }
    return names;
  }
}
