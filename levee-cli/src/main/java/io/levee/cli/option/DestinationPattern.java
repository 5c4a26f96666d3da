package io.levee.cli.option;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A destination's name as an operator types it: with or without its scheme, and perhaps with
 * ActiveMQ's wildcards. Dots separate the parts of a name. {@code *} stands for one part, and a
 * final {@code >} for all remaining parts, or none.
 *
 * <p>ActiveMQ's own filter does not fit: it also reads the destination's name as a pattern, so that
 * {@code DLQ.>} would match a queue called {@code *.orders}.
 */
public final class DestinationPattern {

  /** For a command's help. */
  public static final String HELP =
      " A wildcard in quotes, such as 'DLQ.>' or 'orders.*.eu', selects all that match.";

  /** Holds a second copy of a large transaction's messages until they are published. */
  public static final String STAGING = "log://levee-staging://";

  private static final Pattern SCHEME = Pattern.compile("^[a-z]+://");
  private static final String EXACT = "exact:";
  private static final String WILDCARD = "wildcard:";

  /** The broker's log of {@code topic://news} is also called {@code log://news}. */
  private static final String BROKER_LOG = "log://topic://";

  private final String name;
  private final String scheme;
  private final List<String> parts;
  private final boolean wildcard;
  private final boolean forced;

  private DestinationPattern(String name, boolean mayBeWildcard, boolean forced) {
    this.name = name;
    this.forced = forced;
    scheme = schemeOf(alias(name));
    parts = partsOf(alias(name));
    wildcard = mayBeWildcard && (parts.contains("*") || parts.getLast().equals(">"));
  }

  /** The prefix {@code exact:} or {@code wildcard:} decides how wildcard characters are read. */
  public static DestinationPattern of(String text) {
    for (String prefix : List.of(EXACT, WILDCARD)) {
      if (text.startsWith(prefix) && of(text.substring(prefix.length())).wildcard) {
        return new DestinationPattern(
            text.substring(prefix.length()), prefix.equals(WILDCARD), true);
      }
    }
    return new DestinationPattern(text, true, false);
  }

  /**
   * What this means where {@code addresses} exist. If one of them has exactly this name, it is no
   * wildcard, so that a command for that destination reaches no other.
   */
  public DestinationPattern among(Collection<String> addresses) {
    DestinationPattern exact = new DestinationPattern(name, false, false);
    return !forced && addresses.stream().anyMatch(exact::matches) ? exact : this;
  }

  /** Without {@code exact:} or {@code wildcard:}. */
  public String name() {
    return name;
  }

  public boolean isWildcard() {
    return wildcard;
  }

  /**
   * {@code address} has its scheme, as in {@code queue://orders}. A wildcard is for destinations,
   * and reaches nothing that the broker keeps for itself.
   */
  public boolean matches(String address) {
    String known = alias(address);
    if (!wildcard) {
      return alias(name).equals(known) || name.equals(bare(known)) || name.equals(bare(address));
    }
    if (known.startsWith(STAGING) || known.startsWith("scheduler://")) {
      return false;
    }
    List<String> actual = partsOf(known);
    boolean open = parts.getLast().equals(">");
    int fixed = parts.size() - (open ? 1 : 0);
    boolean same =
        known.startsWith(scheme) && (open ? actual.size() >= fixed : actual.size() == fixed);
    for (int i = 0; same && i < fixed; i++) {
      same = parts.get(i).equals("*") || parts.get(i).equals(actual.get(i));
    }
    return same;
  }

  /** Tells that {@link #among} takes this literally, if as a wildcard it would match others. */
  public Optional<String> literalHint(Collection<String> addresses) {
    DestinationPattern meant = among(addresses);
    return addresses.stream()
        .filter(address -> matches(address) && !meant.matches(address))
        .findAny()
        .map(_ ->
            "A destination has the name %s, so only that is selected. For all that match, write '%s%s'."
                .formatted(name, WILDCARD, name));
  }

  /** A sentence for the error that nothing has this name, if a shell may have cut it short. */
  public String shellHint() {
    return name.endsWith(".") || name.endsWith("://")
        ? " If you meant '%s>', put it in quotes: a shell reads > as a redirection.".formatted(name)
        : "";
  }

  /** Such as {@code queue://}; empty for a bare name. */
  public static String schemeOf(String address) {
    return address.substring(0, address.length() - bare(address).length());
  }

  private static String bare(String address) {
    return SCHEME.matcher(address).replaceFirst("");
  }

  private static List<String> partsOf(String address) {
    return List.of(bare(address).split("\\.", -1));
  }

  private static String alias(String address) {
    return address.startsWith(BROKER_LOG)
        ? "log://" + address.substring(BROKER_LOG.length())
        : address;
  }
}
