package io.levee.leveldb.engine.salvage;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The directory of a store that may lack any file. Unlike {@link StoreDirectory} it ignores foreign
 * files, such as the copies that an operator has made while trying to fix it.
 */
record DamagedDirectory(Path path, boolean isFormat1) {

  private static final Pattern DATA =
      Pattern.compile("\\d+\\.(?:log|mirror|sst|ldb|values)|segment-\\d+");
  private static final Pattern FORMAT_2 = Pattern.compile("FORMAT-2(?:-ROCKSDB)?|segment-\\d+");
  private static final Pattern LATER_FORMAT = Pattern.compile("FORMAT-(?!2$)\\d+");

  static DamagedDirectory at(Path path) throws IOException {
    StoreDirectory.refuseBackup(path);
    List<String> names = List.of();
    if (Files.isDirectory(path)) {
      names =
          StoreDirectory.entries(path).stream().map(file -> file.getFileName().toString()).toList();
    }
    if (names.stream().anyMatch(LATER_FORMAT.asMatchPredicate())
        || names.contains(RepairSwap.IN_PROGRESS)
        || names.contains(StoreDirectory.INCOMPLETE_COPY)
        || names.contains(StoreDirectory.INCOMPLETE_REPAIR)) {
      StoreDirectory.existing(path); // refuses each, and says what to do
    }
    if (names.stream().noneMatch(DATA.asMatchPredicate())) {
      throw new EngineException(
          Code.DIRECTORY, "there is no Levee store in " + path + "; check the path");
    }
    return new DamagedDirectory(
        path.toRealPath(), names.stream().noneMatch(FORMAT_2.asMatchPredicate()));
  }
}
