package io.levee.cli.option;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the directory of a store. ActiveMQ's {@code data} directory leads to the one store in it.
 */
public final class StoreConverter implements ITypeConverter<Path> {

  /** Without a {@code directory}, the adapter uses this one below the broker's name. */
  private static final String DEFAULT_NAME = "levee";

  @Override
  public Path convert(String text) throws IOException {
    Path named = DecodedArguments.path(text);
    if (!Files.isDirectory(named) || !Files.isReadable(named) || hasStore(named)) {
      return named;
    }
    List<Path> candidates;
    try (Stream<Path> children = Files.list(named)) {
      candidates =
          children
              .flatMap(child -> Stream.of(child, child.resolve(DEFAULT_NAME)))
              .filter(each -> Files.isDirectory(each) || Files.isSymbolicLink(each))
              .sorted()
              .toList();
    }
    Map<Path, Path> found = new LinkedHashMap<>();
    for (Path each : candidates) {
      if (hasStore(each) && StoreDirectory.holdsStore(BrokerLayout.storeIn(each))) {
        found.putIfAbsent(each.toRealPath(), each);
      }
    }
    if (isLevees(named)) {
      return named;
    }
    for (Path each : candidates) {
      // The command then says that this user may not read it, and not that there is no store.
      if (Files.isDirectory(each)
          && PrivateFiles.denial(each).isPresent()
          && (each.endsWith(DEFAULT_NAME) || (found.isEmpty() && !each.endsWith("lost+found")))) {
        return each;
      }
    }
    if (found.isEmpty()) {
      return named;
    }
    if (found.size() > 1) {
      throw new TypeConversionException(
          PlainText.of("%s holds several stores. Name one of %s".formatted(named, found.values())));
    }
    Path only = found.values().iterator().next();
    for (Path usual : candidates) {
      // A mount point without its disk must not lead to a copy beside it.
      if (usual.endsWith(DEFAULT_NAME)
          && !(Files.exists(usual) && only.toRealPath().startsWith(usual.toRealPath()))) {
        throw new TypeConversionException(
            PlainText.of(
                "%s holds no store. Check that its disk is mounted. If you mean %s, name that"
                    .formatted(usual, only)));
      }
    }
    return only;
  }

  private static boolean hasStore(Path directory) {
    return Files.isDirectory(directory.resolve(BrokerLayout.STORE));
  }

  /** A copy inside such a directory must not stand in for it, even if its own store is missing. */
  private static boolean isLevees(Path directory) throws IOException {
    return StoreDirectory.holdsStore(directory)
        || StoreDirectory.holdsBackup(directory)
        || Files.isRegularFile(directory.resolve(BrokerLayout.NAME_FILE))
        || Files.exists(directory.resolve(BrokerLayout.NODE_FILE));
  }
}
