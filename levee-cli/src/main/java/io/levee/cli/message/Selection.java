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
import java.util.stream.Stream;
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

  /** For a command that also has {@code --all}: requires exactly one of the three options. */
  public void validate(CommandSpec spec, boolean all) {
    validate(spec);
    if (all == isRestricted()) {
      throw new ParameterException(spec.commandLine(), "Specify one of --id, --selector and --all");
    }
  }

  /** What to search: {@code source}, and for IDs also its delayed jobs or messages. */
  public List<MessageSource> partsOf(MessageSource source) {
    return Stream.concat(Stream.of(source), source.delayed().filter(any -> !ids.isEmpty()).stream())
        .toList();
  }

  /**
   * How many messages of a part that was not searched would have been chosen. IDs name messages
   * that were found elsewhere.
   */
  public long countIn(MessageSource part, ProgressListener progress) throws IOException {
    if (selector == null) {
      return ids.isEmpty() ? part.count() : 0;
    }
    long[] count = {0};
    forEach(
        List.of(part),
        Bookmark.START,
        progress,
        message -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  /**
   * Visits the chosen messages after {@code start}, part by part. An ID belongs to the first part
   * that has it.
   *
   * @return the IDs that no message has; none if the visitor stopped early
   */
  public Set<String> forEach(
      List<MessageSource> parts, Bookmark start, ProgressListener progress, Visitor visitor)
      throws IOException {
    Optional<List<FoundMessage>> indexed = lookUpAll(parts);
    if (indexed.isPresent()) {
      for (FoundMessage message : indexed.get()) {
        if (message.position().compareTo(start) > 0 && !visitor.visit(message)) {
          break;
        }
      }
      return Set.of();
    }
    Set<String> missing = new LinkedHashSet<>(ids);
    for (MessageSource part : parts) {
      if ((ids.isEmpty() || !missing.isEmpty()) && !scan(part, start, missing, progress, visitor)) {
        return Set.of();
      }
    }
    return missing;
  }

  private Optional<List<FoundMessage>> lookUpAll(List<MessageSource> parts) {
    Set<String> missing = new LinkedHashSet<>(ids);
    List<FoundMessage> all = new ArrayList<>();
    for (MessageSource part : parts) {
      SortedMap<Bookmark, FoundMessage> found = new TreeMap<>();
      for (String id : List.copyOf(missing)) {
        Optional<FoundMessage> message = part.lookUp(id).or(() -> atPosition(part, id));
        if (message.isPresent()) {
          found.put(message.get().position(), message.get());
          missing.remove(id);
        }
      }
      all.addAll(found.values());
    }
    return ids.isEmpty() || !missing.isEmpty() ? Optional.empty() : Optional.of(all);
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

  /** Removes the IDs that it finds from {@code missing}. Returns whether to continue. */
  private boolean scan(
      MessageSource source,
      Bookmark start,
      Set<String> missing,
      ProgressListener progress,
      Visitor visitor)
      throws IOException {
    Set<String> wanted = Set.copyOf(missing);
    long total = source.count();
    long scanned = 0;
    // An ID on an earlier page is not missing.
    List<FoundMessage> page = source.after(wanted.isEmpty() ? start : Bookmark.START);
    while (!page.isEmpty()) {
      for (FoundMessage message : page) {
        boolean chosen =
            wanted.isEmpty()
                ? selector == null || selector.matches(message)
                : isNamed(message, wanted, missing);
        if (chosen && message.position().compareTo(start) > 0 && !visitor.visit(message)) {
          return false;
        }
      }
      scanned += page.size();
      progress.progress("Scanning " + source.name(), scanned, total);
      page = source.after(page.get(page.size() - 1).position());
    }
    return true;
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
