package io.levee.leveldb.engine.index.jni;

import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.Mount;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the cause and the remedy in the message with which a system refuses a native library. */
final class LoadFailure {

  private static final Pattern WRONG_ARCHITECTURE =
      Pattern.compile(
          "wrong ELF class|(?i:can't load) .* on an? |word width mismatch|Exec format error"
              + "|(?:incompatible|no matching) architecture|not a valid Win32 application");
  private static final Pattern MISSING_LIBRARY =
      Pattern.compile(
          "(libstdc\\+\\+|libgcc)[\\w.]*: (?:cannot open shared object|No such file or directory)");
  private static final Pattern OLD_LIBRARY =
      Pattern.compile("version .((?:GLIBC|GLIBCXX|CXXABI)_[\\d.]+). not found");

  /** The wording of musl's loader. */
  private static final Pattern MUSL =
      Pattern.compile("Error relocating|Error loading shared library|libc\\.musl");

  private LoadFailure() {}

  /** Adds the cause, if it is known, to the failure to load a library from {@code mount}. */
  static EngineException explain(EngineException failure, IndexType type, Mount mount) {
    return cause(type, String.valueOf(failure.getCause().getMessage()), mount)
        .map(cause ->
            new EngineException(
                failure.code(), cause + ". Details: " + failure.detail(), failure.getCause()))
        .orElse(failure);
  }

  static Optional<String> cause(IndexType type, String message, Mount mount) {
    if (WRONG_ARCHITECTURE.matcher(message).find()) {
      return Optional.of(
          "the %s library is built for another architecture than this JVM's %s; use the other index"
                  .formatted(type, System.getProperty("os.arch"))
              + " or a JVM that it supports");
    }
    if (message.contains("Can't find dependent libraries")) {
      return Optional.of(
          type == IndexType.LEVELDB
              ? "LevelDB needs MSVCR100.dll and MSVCP100.dll; install the Microsoft Visual C++ 2010"
                  + " Redistributable"
              : "RocksDB needs MSVCP140.dll and VCRUNTIME140_1.dll; install the current Microsoft"
                  + " Visual C++ Redistributable");
    }
    boolean musl = MUSL.matcher(message).find();
    if (musl && type == IndexType.LEVELDB) {
      return Optional.of("LevelDB is built for glibc, and this system has musl; use RocksDB");
    }
    Matcher missing = MISSING_LIBRARY.matcher(message);
    if (missing.find()) {
      return Optional.of("%s is missing; install that package".formatted(missing.group(1)));
    }
    Matcher old = OLD_LIBRARY.matcher(message);
    if (old.find()) {
      return Optional.of(
          "%s needs %s, which this system's libraries lack; upgrade them or use the other index"
              .formatted(type, old.group(1)));
    }
    if (!mount.allowsExecution() || message.contains("failed to map segment")) {
      return Optional.of(
          (mount.allowsExecution()
                  ? "the system refuses to map the library, as it does on a noexec mount"
                  : "the library is on a noexec mount")
              + "; set -Dlevee.native.dir to a directory that allows execution");
    }
    return musl && message.contains("ld-linux")
        ? Optional.of(
            "RocksDB chose its glibc build, and this system has musl; set the environment variable"
                + " ROCKSDB_MUSL_LIBC=true")
        : Optional.empty();
  }
}
