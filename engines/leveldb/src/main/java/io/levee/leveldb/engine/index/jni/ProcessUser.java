package io.levee.leveldb.engine.index.jni;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The user that this process runs as. A symbolic link counts as a file with an owner of its own.
 *
 * @param id the effective user id on Linux, where a container's user may have no name
 */
record ProcessUser(Optional<Integer> id, String name) {

  private static final Path STATUS = Path.of("/proc/self/status");

  static ProcessUser current() throws IOException {
    Optional<Integer> id =
        Files.isReadable(STATUS)
            ? Files.readAllLines(STATUS, ISO_8859_1).stream()
                .filter(line -> line.startsWith("Uid:"))
                .map(line -> Integer.parseUnsignedInt(line.split("\\s+", -1)[2]))
                .findFirst()
            : Optional.empty();
    return new ProcessUser(id, System.getProperty("user.name"));
  }

  boolean isRoot() {
    return id.map(known -> known == 0).orElse("root".equals(name));
  }

  boolean owns(Path path) throws IOException {
    if (id.isPresent()) {
      return id.get() == ownerId(path);
    }
    String owner = Files.getOwner(path, NOFOLLOW_LINKS).getName();
    return owner.equals(name) || owner.endsWith("\\" + name); // Windows adds the domain
  }

  /** Whether the owner is this user or root, who can run code as this user anyway. */
  boolean trustsOwnerOf(Path path) throws IOException {
    return ownerId(path) == 0 || owns(path);
  }

  private static int ownerId(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS);
  }
}
