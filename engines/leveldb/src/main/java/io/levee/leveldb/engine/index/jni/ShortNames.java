package io.levee.leveldb.engine.index.jni;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The 8.3 names, such as {@code DONNES~1}, that most Windows volumes keep beside the long ones.
 * Java has no API for them, so they are read from {@code dir /x}.
 */
final class ShortNames {

  private static final Pattern SHORT_NAME =
      Pattern.compile("[\\p{Graph}&&[^\\\\/:*?\"<>|]]*~[\\p{Graph}&&[^\\\\/:*?\"<>|]]+");

  private ShortNames() {}

  /** Returns {@code directory} with a short name for each non-ASCII one, if all have one. */
  static Optional<Path> asciiPath(Path directory) throws IOException {
    Path real = directory.toRealPath();
    Path ascii = real.getRoot();
    for (Path name : real) {
      Path next = ascii.resolve(name);
      Optional<Path> usable = isAscii(name) ? Optional.of(next) : find(next, list(next));
      if (usable.isEmpty()) {
        return usable;
      }
      ascii = usable.get();
    }
    return Optional.of(ascii).filter(ShortNames::isAscii); // the root may name a share
  }

  /** The layout of a listing depends on the language, so each likely word in it is tried. */
  static Optional<Path> find(Path directory, String listing) throws IOException {
    for (String word : listing.split("\\s+", -1)) {
      if (SHORT_NAME.matcher(word).matches()) {
        Path candidate = directory.resolveSibling(word);
        if (Files.isDirectory(candidate) && Files.isSameFile(candidate, directory)) {
          return Optional.of(candidate);
        }
      }
    }
    return Optional.empty();
  }

  private static String list(Path directory) throws IOException {
    String shell = System.getenv().getOrDefault("ComSpec", "cmd.exe");
    // Inside quotes, the value of a variable is not interpreted.
    ProcessBuilder dir =
        new ProcessBuilder(shell, "/d", "/v:off", "/c", "dir /x /ad \"%LEVEE_PATTERN%\"");
    dir.environment().put("LEVEE_PATTERN", directory + "*");
    dir.environment().remove("DIRCMD");
    Process process = dir.redirectErrorStream(true).start();
    process.getOutputStream().close();
    try (InputStream listing = process.getInputStream()) {
      return new String(listing.readAllBytes(), ISO_8859_1);
    }
  }

  private static boolean isAscii(Path path) {
    return path.toString().chars().allMatch(c -> c < 0x80);
  }
}
