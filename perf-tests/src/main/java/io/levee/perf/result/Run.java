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
 * The record of one run of a workload, with all that a report needs.
 *
 * @param workload the workload's name
 * @param title its heading in reports
 * @param about notes on how to read its results; may be empty
 * @param startedAt in ISO 8601 format
 * @param environment the machine and software
 * @param results one for each setting of each trial
 * @param verdicts its goals, and whether each was met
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

  /** Returns the same measurements with another description and other verdicts. */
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

  /** Returns the number of measured rounds per peer. */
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
   * @throws IOException if the file is missing or is not a result file; the message names the file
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
