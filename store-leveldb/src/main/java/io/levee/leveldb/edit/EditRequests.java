package io.levee.leveldb.edit;

import io.levee.leveldb.edit.EditCodec.Owner;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of other processes with an {@link Editor}, and logs what they change. */
public final class EditRequests {

  /** How the error for an unreadable request begins, also in older versions. */
  public static final String MALFORMED = "The store has refused a malformed edit";

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  private static final int MAX_DETAIL_CHARS = 200;

  private EditRequests() {}

  /**
   * Returns the {@linkplain EditCodec result}, which also carries any error. That of the empty
   * request that ends a labelled edit has the result of {@code lastCommit}.
   */
  public static byte[] answer(
      Editor editor, byte[] bytes, BooleanSupplier wanted, LongSupplier lastCommit) {
    EditCodec.Request request;
    try {
      request = EditCodec.readRequest(bytes);
    } catch (IOException | IllegalArgumentException e) {
      String detail = Objects.requireNonNullElse(e.getMessage(), "it is cut short");
      return failure(
          List.of(),
          "%s and changed nothing: %s."
              .formatted(
                  MALFORMED, detail.substring(0, Math.min(detail.length(), MAX_DETAIL_CHARS))),
          false);
    }
    List<Edit> edits = request.edits();
    AtomicBoolean committing = new AtomicBoolean();
    try {
      editor.apply(
          edits,
          new Editor.LabelledClient(
              request.label(),
              request.takesDispatched(),
              () -> {
                requireWanted(wanted);
                committing.set(true);
              }));
      boolean ends = edits.isEmpty() && request.label() != EditMark.NO_LABEL;
      Owner owner = ends ? new Owner(lastCommit.getAsLong(), editor.url()) : Owner.UNKNOWN;
      return EditCodec.result(edits, Optional.empty(), false, owner);
    } catch (IOException | RuntimeException e) {
      log.debug("An operator's edit has failed", e);
      return failure(
          edits,
          Objects.requireNonNullElse(e.getMessage(), e.toString()),
          committing.get() && !isRefusal(e));
    } finally {
      report(edits);
    }
  }

  private static boolean isRefusal(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof StoreException store) {
        return store.category() != Category.FATAL && store.code() != Code.INTERRUPTED;
      }
    }
    return failure instanceof IllegalArgumentException || failure instanceof IllegalStateException;
  }

  private static void requireWanted(BooleanSupplier wanted) throws IOException {
    if (!wanted.getAsBoolean()) {
      throw new IOException("The command has ended, or the store is closing.");
    }
  }

  private static byte[] failure(List<Edit> edits, String error, boolean unknown) {
    log.warn("An operator's edit was not completed: {}", PlainText.of(error));
    try {
      return EditCodec.result(edits, Optional.of(error), unknown, Owner.UNKNOWN);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void report(List<Edit> edits) {
    Map<String, long[]> counts = new LinkedHashMap<>();
    for (Edit edit : edits) {
      if (edit.operation().action().onlyReads()) {
        continue;
      }
      long[] count = counts.computeIfAbsent(describe(edit.operation()), any -> new long[2]);
      count[0] += edit.changed();
      count[1] += edit.reasonLeft().isPresent() ? 1 : 0;
    }
    counts.forEach((what, count) ->
        log.info(
            "Edit by an operator, {}: {} changed, {} left.",
            PlainText.of(what),
            count[0],
            count[1]));
  }

  private static String describe(Operation operation) {
    Subject subject = operation.subject();
    String verb =
        switch (operation.action()) {
          case DELETE ->
              switch (subject) {
                case Subject.Whole _, Subject.Log _ -> "purge";
                case Subject.Removal _ -> "remove";
                default -> "delete from";
              };
          case DELETE_HELD -> "purge held messages of";
          case MOVE -> "move from";
          case CORRECT -> "correct and move from";
          case RUN_NOW -> "run now in";
          case COMMIT -> "commit";
          case ROLLBACK -> "roll back";
          case FORGET -> "forget";
          case COUNT, FIND_CONSUMERS -> "inspect";
        };
    return verb + " " + subject.location() + operation.target().map(it -> " to " + it).orElse("");
  }
}
