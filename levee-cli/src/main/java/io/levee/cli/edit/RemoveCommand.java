package io.levee.cli.edit;

import static java.util.Comparator.comparing;

import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Sources;
import io.levee.cli.option.DestinationPattern;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.Destination.Kind;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A purge, after which the source itself is removed if it is still empty. */
@Command(
    name = "remove",
    description = "Removes a queue or a durable subscription, with its messages.",
    footer = {
      "",
      "It refuses while a consumer or an in-doubt XA branch uses it.",
      "",
      "Examples:",
      "  levee remove data/levee orders.old --dry-run",
      "  levee remove data/levee 'test.>' --online",
      "  levee remove data/levee topic://events --subscription app:audit --online",
      "",
      EditCommand.EXIT_STATUS
    })
public final class RemoveCommand extends WholeSourceCommand {

  @Parameters(
      paramLabel = "SOURCE",
      index = "1",
      description = "A queue, or with --subscription a JMS topic." + DestinationPattern.HELP)
  private String sourceName;

  @Option(
      names = "--subscription",
      paramLabel = "NAME",
      description = "Remove this durable subscription (CLIENT_ID:NAME) of the topic.")
  private Optional<String> subscription = Optional.empty();

  @Option(
      names = "--discard-new",
      description =
          "With --online, also remove it if messages arrive after the plan. The undo lacks those.")
  private boolean discardNew;

  /** A broker's subscription is one, however many topics its wildcard has reached. */
  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    Sources.Matches named = resolve(store, sourceName, subscription);
    if (!(named.all().getFirst() instanceof DestinationSource first)
        || (first.subscription().isEmpty() && first.info().destination().kind() != Kind.QUEUE)) {
      throw new IOException(
          PlainText.of(
              "Cannot remove %s. Name a stored queue, or a JMS topic with --subscription CLIENT_ID:NAME."
                  .formatted(named.all().getFirst().name())));
    }
    if (brokers && first.subscription().isPresent()) {
      Sources.Matches all =
          resolve(store, "wildcard:topic://>", first.subscription().map(Bytes::toUtf8));
      if (all.all().size() > named.all().size()) {
        String hint = "The subscription also covers other topics, and is removed from all.";
        // A named topic goes last, so that the command can be repeated after an interruption.
        List<MessageSource> order =
            all.all().stream().sorted(comparing(it -> it.name().equals(first.name()))).toList();
        return new Sources.Matches(all.name(), true, order, Optional.of(hint));
      }
    }
    return named;
  }

  @Override
  Optional<Subject.Removal> removal(MessageSource source) {
    DestinationSource stored = (DestinationSource) source;
    return Optional.of(
        new Subject.Removal(stored.info().destination(), stored.subscription(), discardNew));
  }
}
