package io.levee.cli.broker;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.cli.option.SizeConverter;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.store.DurationText;
import io.levee.store.PlainText;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** A picocli mixin with the options that make the broker write an archive. */
final class ArchiveArguments {

  private static final String NONE = "none";

  @Option(
      names = "--archive",
      paramLabel = "DIR",
      description =
          "Archive every commit to this directory, for 'levee restore --until'."
              + " A standby and all nodes need the same one. 'none' switches an archive off.")
  private Path directory;

  @Option(
      names = "--archive-retention",
      paramLabel = "AGE",
      converter = Age.class,
      description = "How far back the archive can restore, such as 90s, 30m or 12h (default: 7d).")
  private Long retentionMillis;

  @Option(
      names = "--archive-limit",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "Size beyond which the archive's oldest history is deleted (default: none).")
  private Long limitBytes;

  @Option(
      names = "--archive-backlog",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description =
          "Extra disk space for commits that are not yet archived. Beyond it, the archive gets a"
              + " gap (default: 1gb).")
  private Long backlogBytes;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns what sets an adapter's archive, or empty if the options do not mention one. */
  Optional<Consumer<LeveePersistenceAdapter>> setting() {
    Optional<ArchiveOptions> options = options();
    return switchesOff()
        ? Optional.of(adapter -> adapter.setArchiveDirectory(NONE))
        : options.map(archive -> adapter -> configure(adapter, archive));
  }

  private static void configure(LeveePersistenceAdapter adapter, ArchiveOptions archive) {
    adapter.setArchiveDirectory(archive.directory().toString());
    adapter.setArchiveRetentionMillis(archive.retentionMillis());
    adapter.setArchiveLimit(String.valueOf(archive.maxBytes()));
    adapter.setArchiveBacklog(String.valueOf(archive.maxBacklogBytes()));
  }

  private boolean switchesOff() {
    return directory != null && directory.toString().equalsIgnoreCase(NONE);
  }

  /** Returns the archive's settings, or empty for no archive. */
  Optional<ArchiveOptions> options() {
    if (directory != null && directory.toString().isBlank()) {
      throw new ParameterException(spec.commandLine(), "--archive needs a directory");
    }
    Optional<ArchiveOptions> options =
        Optional.ofNullable(directory)
            .filter(given -> !switchesOff())
            .map(Path::toAbsolutePath)
            .map(ArchiveOptions::of);
    options =
        with(options, "--archive-retention", retentionMillis, ArchiveOptions::withRetentionMillis);
    options = with(options, "--archive-limit", limitBytes, ArchiveOptions::withMaxBytes);
    return with(options, "--archive-backlog", backlogBytes, ArchiveOptions::withMaxBacklogBytes);
  }

  private Optional<ArchiveOptions> with(
      Optional<ArchiveOptions> options,
      String name,
      Long value,
      BiFunction<ArchiveOptions, Long, ArchiveOptions> change) {
    if (value == null) {
      return options;
    }
    if (options.isEmpty()) {
      throw new ParameterException(spec.commandLine(), name + " needs --archive");
    }
    try {
      return Optional.of(change.apply(options.get(), value));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), name + ": " + PlainText.of(e.getMessage()), e);
    }
  }

  /** Reads a whole number with a unit as milliseconds. */
  static final class Age implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      String age = text.toLowerCase(Locale.ROOT);
      if (!age.matches("\\d{1,11}[smhd]")) { // a bare number would be a guess
        throw new TypeConversionException(
            "'" + text + "' is not an age such as 90s, 30m, 12h or 7d");
      }
      return DurationText.millis(age);
    }
  }
}
