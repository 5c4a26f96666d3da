package io.levee.cli.transfer.dump;

import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import java.util.function.Supplier;

/** Decides which messages and jobs an export writes. */
public final class ExportFilter {

  private final Search search;
  private final DelayFilter delays;
  private final boolean partial;
  private final boolean limited;
  private long room;

  public ExportFilter(Selection selection, DelayFilter delays) {
    this.search = selection.search();
    this.delays = delays;
    this.limited = selection.limit().isPresent();
    this.partial = selection.isRestricted() || limited || delays.isGiven();
    this.room = selection.limit().map(Integer::longValue).orElse(Long.MAX_VALUE);
  }

  /** Whether it may leave messages out. */
  public boolean isPartial() {
    return partial;
  }

  /** Has what the filters did not find, or could not judge. */
  public Search search() {
    return search;
  }

  /** Whether the order of reading decides what it takes. */
  boolean isLimited() {
    return limited;
  }

  /** False once the limit is reached. */
  boolean hasRoom() {
    return room > 0;
  }

  /** Whether to write the message. A whole export does not decode it for this. */
  boolean takes(String source, Supplier<FoundMessage> candidate) {
    if (!partial || !hasRoom()) {
      return hasRoom();
    }
    FoundMessage message = candidate.get();
    boolean chosen = delays.includes(message) && search.accepts(source, message);
    if (chosen && --room == 0) {
      search.stop();
    }
    return chosen;
  }
}
