package io.levee.cli.admin;

import io.levee.cli.admin.StoreFigures.DestinationFigures;
import io.levee.cli.admin.StoreFigures.HolderFigures;
import io.levee.cli.admin.StoreFigures.LogTopicFigures;
import io.levee.cli.admin.StoreFigures.Subscription;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.console.TextTable;
import io.levee.cli.option.StoreConverter;
import io.levee.store.Destination.Kind;
import io.levee.store.PlainText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "stats",
    description = "Shows message counts and disk usage of a running or stopped store, or a backup.",
    footer = {
      "",
      "Messages and Bytes are what is stored now. Enqueued counts every message ever added.",
      "Lag counts the messages that a reader or consumer group has yet to process.",
      "",
      "Example:",
      "  levee stats data/levee --json",
      "",
      "Exit status:",
      "  0  success",
      "  2  invalid command line",
      "  3  the store could not be read"
    })
public final class StatsCommand extends Subcommand {

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      arity = "0..1",
      defaultValue = "levee-data",
      description = "Broker data directory, store directory or backup (default: ${DEFAULT-VALUE}).")
  private Path directory;

  private StoreFigures figures;

  @Override
  public Integer call() throws Exception {
    StorePlace place = StorePlace.in(directory, output::warn);
    try (Inspection inspection = Inspection.openBriefly(place, output::progressBar);
        ProgressBar bar = output.progressBar()) {
      figures = StoreFigures.of(inspection, bar);
    }
    output.print(figures, this::print);
    return Exit.DONE;
  }

  /** The text form: totals, then one table per kind of content. */
  private void print(PrintWriter out) {
    out.println("Store     " + PlainText.of(figures.directory()));
    if (figures.snapshot() != null) {
      out.println(
          "Snapshot  of a " + figures.snapshot().of() + ", " + figures.snapshot().takenAt());
    }
    long logged = figures.logTopics().stream().mapToLong(LogTopicFigures::messageCount).sum();
    long loggedBytes = figures.logTopics().stream().mapToLong(LogTopicFigures::messageBytes).sum();
    out.printf(
        Locale.ROOT,
        "Messages  %,d (%s)%n",
        figures.messageCount() + logged,
        Plural.of(figures.messageBytes() + loggedBytes, "byte"));
    out.println("Disk      " + Plural.of(figures.diskBytes(), "byte"));
    if (figures.archive() != null) {
      out.println("Archive   " + figures.archive().text());
      figures
          .archive()
          .timelines()
          .forEach(line -> out.println("Timeline  " + PlainText.of(line.text())));
    }
    List.of(
            destinations("Queue", Kind.QUEUE),
            delays(),
            destinations("JMS topic", Kind.TOPIC),
            subscriptions(),
            destinations("Dead-letter channel", Kind.DEAD_LETTER_CHANNEL),
            deadLetterOrigins(),
            held(),
            logTopics(),
            readers(),
            groups(),
            schedulers(),
            collections(),
            diskUsers(),
            files())
        .forEach(table -> table.print(out));
  }

  private TextTable destinations(String heading, Kind kind) {
    TextTable table = new TextTable(heading, "Messages", "Bytes", "Enqueued");
    for (DestinationFigures row : figures.destinations()) {
      if (row.kind().equals(StoreFigures.kind(kind))) {
        table.add(row.name(), row.messageCount(), row.messageBytes(), row.lastSequence());
      }
    }
    return table;
  }

  private TextTable delays() {
    TextTable table = new TextTable("Delayed in queue", "Jobs", "Bytes", "Waiting retries");
    for (DestinationFigures row : figures.destinations()) {
      if (row.delayedCount() > 0 || row.retryCount() > 0) {
        table.add(row.name(), row.delayedCount(), row.delayedBytes(), row.retryCount());
      }
    }
    return table;
  }

  private TextTable subscriptions() {
    TextTable table =
        new TextTable("Subscription", "JMS topic", "Pending messages", "Pending bytes");
    for (DestinationFigures topic : figures.destinations()) {
      for (Subscription each : topic.subscriptions()) {
        table.add(each.name(), topic.name(), each.pendingCount(), each.pendingBytes());
      }
    }
    return table;
  }

  private TextTable deadLetterOrigins() {
    TextTable table = new TextTable("Dead letters from", "Channel", "Messages");
    for (DestinationFigures channel : figures.destinations()) {
      channel
          .deadLettersByOrigin()
          .forEach((origin, count) -> table.add(origin, channel.name(), count));
    }
    return table;
  }

  private TextTable held() {
    TextTable table = new TextTable("Held by in-doubt branches", "Type", "Messages");
    for (DestinationFigures row : figures.destinations()) {
      if (row.heldCount() > 0) {
        table.add(row.name(), row.kind(), row.heldCount());
      }
    }
    return table;
  }

  private TextTable logTopics() {
    TextTable table = new TextTable("Log topic", "Messages", "Bytes", "First", "Last", "Delayed");
    for (LogTopicFigures topic : figures.logTopics()) {
      table.add(
          topic.name(),
          topic.messageCount(),
          topic.messageBytes(),
          topic.first(),
          topic.last(),
          topic.delayedCount());
    }
    return table;
  }

  private TextTable readers() {
    TextTable table = new TextTable("Reader", "Log topic", "Position", "Lag");
    for (LogTopicFigures topic : figures.logTopics()) {
      topic
          .readers()
          .forEach(each -> table.add(each.name(), topic.name(), each.position(), each.lag()));
    }
    return table;
  }

  private TextTable groups() {
    TextTable table = new TextTable("Consumer group", "Log topic", "Committed", "Lag", "In flight");
    for (LogTopicFigures topic : figures.logTopics()) {
      for (LogTopicFigures.Group each : topic.groups()) {
        table.add(each.name(), topic.name(), each.committed(), each.lag(), each.inFlight());
      }
    }
    return table;
  }

  private TextTable schedulers() {
    TextTable table = new TextTable("Scheduler", "Jobs");
    figures.schedulers().forEach((name, jobs) -> table.add(name, jobs));
    return table;
  }

  private TextTable collections() {
    TextTable table = new TextTable("Collection", "Items", "Bytes");
    figures.collections().forEach(each -> table.add(each.name(), each.count(), each.bytes()));
    return table;
  }

  private TextTable diskUsers() {
    TextTable table = new TextTable("Largest disk users", "Type", "Bytes");
    for (HolderFigures holder : figures.holders()) {
      // In the JSON output a log topic is a "topic" and a JMS topic is a "destination".
      String type = holder.kind().equals("topic") ? "log topic" : holder.kind();
      table.add(holder.name().isEmpty() ? "-" : holder.name(), type, holder.bytes());
    }
    return table;
  }

  private TextTable files() {
    TextTable table = new TextTable("Files", "Bytes");
    figures.disk().forEach((type, bytes) -> table.add(type, bytes));
    return table;
  }
}
