package io.levee.perf.result;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Time that is added to each sync of a peer, to simulate a slower disk.
 *
 * @param model how concurrent syncs affect each other
 * @param micros the added time; 0 with {@link Model#NONE}
 */
public record SyncDelay(Model model, long micros) {

  /** The disk as it is. */
  public static final SyncDelay NONE = new SyncDelay(Model.NONE, 0);

  private static final String MODEL_FACT = "sync model";
  private static final String DELAY_FACT = "sync delay in ms";
  private static final Pattern NAME =
      Pattern.compile("(overlap|queue)-(\\d{1,4}(?:\\.\\d{1,3})?)ms");

  /** How concurrent syncs affect each other. */
  public enum Model {
    /** Nothing is added. */
    NONE,
    /** Syncs wait at the same time, as on a network volume. */
    OVERLAP,
    /** A process runs one sync at a time, as on one spindle. */
    QUEUE;

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Parses a name such as {@code none}, {@code overlap-2ms} or {@code queue-0.5ms}.
   *
   * @throws IllegalArgumentException if it has another form
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static SyncDelay parse(String name) {
    if (name.equals(Model.NONE.label())) {
      return NONE;
    }
    Matcher parts = NAME.matcher(name);
    if (!parts.matches() || new BigDecimal(parts.group(2)).signum() == 0) {
      throw new IllegalArgumentException(
          ("'%s' is not a sync delay; use 'none', or 'overlap' or 'queue' with 0.001 to 9999 ms,"
                  + " as in 'overlap-2ms'")
              .formatted(name));
    }
    return new SyncDelay(
        Model.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
        new BigDecimal(parts.group(2)).movePointRight(3).longValueExact());
  }

  /** Reads what {@link #facts} recorded. A result file without these facts had no delay. */
  static SyncDelay of(Environment environment) {
    String model = environment.facts().getOrDefault(MODEL_FACT, Model.NONE.label());
    return model.equals(Model.NONE.label())
        ? NONE
        : parse(model + "-" + environment.facts().get(DELAY_FACT) + "ms");
  }

  /** Returns the entries for a run's {@link Environment}. */
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put(DELAY_FACT, millis());
    facts.put(MODEL_FACT, model.label());
    return facts;
  }

  /** Appends this delay, if there is one, to the name of a file or a goal. */
  public String qualifyName(String name) {
    return equals(NONE) ? name : name + "-" + this;
  }

  /** Appends this delay, if there is one, to a title that is not empty. */
  public String qualifyTitle(String title) {
    return equals(NONE) || title.isEmpty()
        ? title
        : "%s, %s syncs of +%s ms"
            .formatted(title, model == Model.QUEUE ? "queued" : "overlapping", millis());
  }

  /** Returns a heading for the disk that it simulates. */
  public String disk() {
    return equals(NONE)
        ? "Local disk"
        : millis() + (model == Model.QUEUE ? " ms per sync, queued" : " ms per sync");
  }

  private String millis() {
    return BigDecimal.valueOf(micros, 3).stripTrailingZeros().toPlainString();
  }

  /** Returns the name that {@link #parse} accepts. */
  @Override
  public String toString() {
    return equals(NONE) ? model.label() : model.label() + "-" + millis() + "ms";
  }
}
