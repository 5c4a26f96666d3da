package io.levee.cli.edit;

import io.levee.cli.edit.Action.Change;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Selection;
import io.levee.cli.message.Sources;
import io.levee.cli.option.DestinationPattern;
import io.levee.leveldb.edit.Operation;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "run-now",
    description = "Makes delayed jobs and waiting retries available.",
    footer = {
      "",
      "Examples:",
      "  levee run-now data/jobs reminders --id trial-ends:17 --yes",
      "  levee run-now data/jobs mails --retries --all --dry-run",
      "",
      EditCommand.EXIT_STATUS
    })
public final class RunNowCommand extends EditCommand {

  @Parameters(
      paramLabel = "SOURCE",
      index = "1",
      description =
          "A queue or log topic: NAME, queue://NAME or log://NAME." + DestinationPattern.HELP)
  private String sourceName;

  @Mixin private Selection selection;
  @Mixin DelayFilter delays = filter;

  @Option(names = "--all", description = "Select everything that waits.")
  private boolean all;

  RunNowCommand() {
    super(new Verb("make", "Made", "available in"));
  }

  @Override
  Selection selection() {
    selection.validate(spec, all);
    return selection;
  }

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    Sources.Matches sources = resolve(store, sourceName, Optional.empty());
    MessageSource source = sources.all().getFirst();
    if (source.delayed().isEmpty()) {
      throw new IOException(
          "Cannot run messages of %s early. The source must be a queue or a log topic."
              .formatted(PlainText.of(source.name())));
    }
    return sources;
  }

  @Override
  List<MessageSource> parts(MessageSource source, Selection chosen) {
    return Stream.concat(source.retries().stream(), source.delayed().stream()).toList();
  }

  @Override
  Action action(MessageStore store, MessageSource source) {
    return message ->
        new Change(
            Operation.of(Operation.Action.RUN_NOW, message.delay().orElseThrow()),
            message.recordBytes());
  }
}
