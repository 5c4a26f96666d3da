package io.levee.shell;

import io.levee.shell.grammar.ShellBaseVisitor;
import io.levee.shell.grammar.ShellParser;
import io.levee.shell.grammar.ShellParser.TopicOptionContext;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.PublicRate;
import io.levee.store.topic.TopicOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The clauses of a topic's declaration. Each may appear once. */
final class TopicClauses extends ShellBaseVisitor<TopicClauses> {

  private final Set<Class<?>> seen = new HashSet<>();
  private TopicOptions options = TopicOptions.KEEP_ALL;
  private Optional<PublicRate> publicRate = Optional.empty();
  private TopicRules rules = TopicRules.NONE;

  private TopicClauses() {}

  static TopicClauses of(List<TopicOptionContext> clauses) {
    TopicClauses all = new TopicClauses();
    for (TopicOptionContext clause : clauses) {
      Words.requireOnce(all.seen, clause);
      clause.accept(all);
    }
    all.openWhenBounded();
    return all;
  }

  /** Applies the public access last, because it needs a limit that a later clause may set. */
  private void openWhenBounded() {
    options = publicRate.map(options::openToAnyone).orElse(options);
  }

  TopicOptions options() {
    return options;
  }

  TopicRules rules() {
    return rules;
  }

  @Override
  public TopicClauses visitRetainTime(ShellParser.RetainTimeContext clause) {
    options = options.retainingMillis(Words.millis(clause.duration(), "RETAIN", 1));
    return this;
  }

  @Override
  public TopicClauses visitRetainBytes(ShellParser.RetainBytesContext clause) {
    options = options.retainingBytes(Words.bytes(clause.size(), "RETAIN BYTES", Long.MAX_VALUE));
    return this;
  }

  @Override
  public TopicClauses visitRetainMessages(ShellParser.RetainMessagesContext clause) {
    options = options.retainingMessages(Words.positive(clause.number(), "RETAIN MESSAGES"));
    return this;
  }

  @Override
  public TopicClauses visitMaxBytes(ShellParser.MaxBytesContext clause) {
    options =
        options.takingMessagesUpTo(
            (int) Words.bytes(clause.size(), "MAX BYTES", Integer.MAX_VALUE));
    return this;
  }

  @Override
  public TopicClauses visitDeduplicate(ShellParser.DeduplicateContext clause) {
    if (clause.field() == null) {
      throw Refusal.WRONG_OPTION.because("DEDUPLICATE requires a key field. Add ON <field>.");
    }
    options = options.deduplicatingMillis(Words.millis(clause.duration(), "DEDUPLICATE", 1));
    rules = rules.deduplicatingOn(Words.text(clause.field()));
    return this;
  }

  @Override
  public TopicClauses visitCompact(ShellParser.CompactContext clause) {
    Compaction compaction = Compaction.DEFAULT;
    if (clause.lag != null) {
      compaction = compaction.laggingMillis(Words.millis(clause.lag, "AFTER", 0));
    }
    if (clause.tombstones != null) {
      long millis = Words.millis(clause.tombstones, "TOMBSTONES", 0);
      compaction = compaction.keepingTombstonesMillis(millis);
    }
    options = options.compacting(compaction);
    rules = rules.compactingOn(Words.text(clause.field()));
    return this;
  }

  @Override
  public TopicClauses visitPublicRate(ShellParser.PublicRateContext clause) {
    long messages = Words.positive(clause.number(), "RATE");
    publicRate = Optional.of(new PublicRate(messages, Words.millis(clause.duration(), "PER", 1)));
    return this;
  }
}
