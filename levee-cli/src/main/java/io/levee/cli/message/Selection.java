package io.levee.cli.message;

import io.levee.store.ProgressListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that choose messages of a source. Without them, all messages are chosen. */
public final class Selection {

  /** Receives the chosen messages in the order of their source. */
  public interface Visitor {
    /** Returns whether to continue. */
    boolean visit(FoundMessage message) throws IOException;
  }

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "A message ID, job ID or position, as 'levee browse' prints it. Repeatable.")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = "--selector",
      paramLabel = "SELECTOR",
      converter = Selector.Converter.class,
      description = "A JMS message selector.")
  private Selector selector;

  /** Whether one of the options was given. */
  public boolean isRestricted() {
    return !ids.isEmpty() || selector != null;
  }

  /** Refuses both options at once. */
  public void validate(CommandSpec spec) {
    if (!ids.isEmpty() && selector != null) {
      throw new ParameterException(spec.commandLine(), "Specify --id or --selector, not both");
    }
  }

  /**
   * Visits the chosen messages after {@code start}.
   *
   * @return the IDs that no message has; none if the visitor stopped early
   */
  public Set<String> forEach(
      MessageSource source, Bookmark start, ProgressListener progress, Visitor visitor)
      throws IOException {
    Optional<List<FoundMessage>> indexed = lookUpAll(source);
    if (indexed.isPresent()) {
      for (FoundMessage message : indexed.get()) {
        if (message.position().compareTo(start) > 0 && !visitor.visit(message)) {
          break;
        }
      }
      return Set.of();
    }
    return scan(source, start, progress, visitor);
  }

  private Optional<List<FoundMessage>> lookUpAll(MessageSource source) {
    SortedMap<Bookmark, FoundMessage> found = new TreeMap<>();
    for (String id : ids) {
      Optional<FoundMessage> message = source.lookUp(id).or(() -> atPosition(source, id));
      if (message.isEmpty()) {
        return Optional.empty();
      }
      found.put(message.get().position(), message.get());
    }
    return ids.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(found.values()));
  }

  private static Optional<FoundMessage> atPosition(MessageSource source, String id) {
    return Bookmark.parse(id)
        .filter(at -> at.number() > 0)
        .flatMap(
            at ->
                source.after(new Bookmark(at.group(), at.number() - 1)).stream()
                    .findFirst()
                    .filter(message -> message.position().equals(at)));
  }

  private Set<String> scan(
      MessageSource source, Bookmark start, ProgressListener progress, Visitor visitor)
      throws IOException {
    Set<String> wanted = Set.copyOf(ids);
    Set<String> missing = new LinkedHashSet<>(ids);
    long total = source.count();
    long scanned = 0;
    List<FoundMessage> page = source.after(start);
    while (!page.isEmpty()) {
      for (FoundMessage message : page) {
        boolean chosen =
            wanted.isEmpty()
                ? selector == null || selector.matches(message)
                : isNamed(message, wanted, missing);
        if (chosen && !visitor.visit(message)) {
          return Set.of();
        }
      }
      scanned += page.size();
      progress.progress("Scanning " + source.name(), scanned, total);
      page = source.after(page.get(page.size() - 1).position());
    }
    return missing;
  }

  private static boolean isNamed(FoundMessage message, Set<String> wanted, Set<String> missing) {
    List<String> names = new ArrayList<>(List.of(message.position().toString()));
    // An application's own ID such as "7" must not select a second message beside position 7.
    message.id().filter(id -> Bookmark.parse(id).isEmpty()).ifPresent(names::add);
    if (message.fields().get(FoundMessage.JOB_ID) instanceof String job) {
      names.add(job);
    }
    names.retainAll(wanted);
    names.forEach(missing::remove);
    return !names.isEmpty();
  }
}
