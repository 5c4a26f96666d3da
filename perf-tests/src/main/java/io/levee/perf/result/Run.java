package io.levee.perf.result;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * A workload that was run: everything that is needed to show it, or to compare it with another.
 *
 * @param workload the workload's name
 * @param title what it is about, for people
 * @param about what somebody has to know to read its figures; may be empty
 * @param startedAt when, as ISO 8601 has it
 * @param environment where
 * @param results one for each setting of each trial
 * @param verdicts what was asked of it, and whether it held
 */
public record Run(
    String workload,
    String title,
    String about,
    String startedAt,
    Environment environment,
    List<Result> results,
    List<Verdict> verdicts) {

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  public Run {
    about = about == null ? "" : about;
    results = List.copyOf(results);
    verdicts = List.copyOf(verdicts);
  }

  /** The same figures, otherwise described and judged. */
  public Run explained(String newAbout, List<Verdict> newVerdicts) {
    return new Run(workload, title, newAbout, startedAt, environment, results, newVerdicts);
  }

  /** Whether it was saved before its last trial had ended. */
  public boolean unfinished() {
    return environment.facts().containsKey(Environment.UNFINISHED);
  }

  /** Returns the delay that was added to the peers' syncs. */
  public SyncDelay syncDelay() {
    return SyncDelay.of(environment);
  }

  /** Returns the workload's name with the sync delay, which is also the name of its file. */
  public String name() {
    return syncDelay().qualifyName(workload);
  }

  /** Name and commit, which distinguish it from other runs. */
  public String label() {
    return (name() + " " + environment.facts().getOrDefault("levee", "")).strip();
  }

  /** How many turns of each contestant were measured. */
  public int rounds() {
    return results.stream()
        .flatMap(result -> result.turns().values().stream())
        .mapToInt(List::size)
        .max()
        .orElse(0);
  }

  /** Writes it; an older file of that name is replaced. */
  public void write(Path file) throws IOException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".new");
    JSON.writeValue(unfinished.toFile(), this);
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException when it is not there, or something else; the message names the file
   */
  public static Run read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("no such file: " + file);
    }
    try {
      return JSON.readValue(file.toFile(), Run.class);
    } catch (JsonProcessingException e) {
      throw new IOException(
          file + " is not a result file of 'levee perf run': " + e.getOriginalMessage(), e);
    }
  }
}
