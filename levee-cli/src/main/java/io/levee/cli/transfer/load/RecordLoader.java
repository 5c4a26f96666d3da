package io.levee.cli.transfer.load;

import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.load.RecordSequence.Line;
import io.levee.store.Bytes;
import io.levee.store.StoreException;
import java.io.IOException;

/** Applies each record to the store. */
final class RecordLoader {

  private final ImportBatch batch;
  private final DestinationLoader destinations;
  private final SubscriptionLoader subscriptions;
  private final MessageLoader messages;
  private final IdConflicts conflicts;
  private final JobLoader jobs;
  private final LogTopicLoader logs;
  private final CollectionLoader collections;

  RecordLoader(ImportTarget target, Totals totals) {
    batch = new ImportBatch(target.store(), target.clock());
    LoadContext context =
        new LoadContext(
            target.store(),
            batch,
            target.undoLog(),
            totals,
            new JmsCodec(target.offline()),
            new JmsFields());
    destinations = new DestinationLoader(context);
    collections = new CollectionLoader(context);
    subscriptions =
        new SubscriptionLoader(context, destinations, new NoLocalLoader(context, collections));
    conflicts = new IdConflicts(context);
    messages = new MessageLoader(context, destinations, subscriptions, conflicts);
    jobs = new JobLoader(context, target.offline(), conflicts);
    logs = new LogTopicLoader(context);
  }

  void load(Line line) throws IOException {
    Fields fields = line.fields();
    batch.from(line.number());
    conflicts.from(line.exported());
    try {
      switch (line.type()) {
        case HEADER, END -> subscriptions.finish();
        case DESTINATION -> destinations.declare(fields);
        case SUBSCRIPTION -> subscriptions.declare(fields);
        case MESSAGE -> messages.message(fields);
        case ENTRY -> messages.entry(fields);
        case DELAYED_ENTRY -> messages.delayed(fields);
        case DEAD_LETTER -> messages.deadLetter(fields);
        case RETAINED -> messages.retained(fields);
        case JOB -> jobs.load(fields);
        case LOG_TOPIC -> logs.declare(fields);
        case LOG_MESSAGE -> logs.message(fields);
        case DELAYED_MESSAGE -> logs.delayed(fields);
        case READER -> logs.reader(fields);
        case GROUP -> logs.group(fields);
        case COLLECTION -> collections.declare(fields);
        case ITEM -> collections.item(fields);
      }
      fields.requireAllRead();
    } catch (IllegalArgumentException e) {
      throw new InvalidLine(line.number(), e);
    } catch (java.io.UTFDataFormatException e) {
      throw new InvalidLine(
          line.number(),
          "A header or a name is longer than 65,535 bytes, which ActiveMQ cannot store.");
    } catch (StoreException e) {
      if (e.category() == StoreException.Category.REFUSED) {
        throw new InvalidLine(line.number(), e);
      }
      throw e;
    }
    batch.commitIfFull();
  }

  /** Writes what was deferred to the end of the input, and the record of this import. */
  void finish(Bytes digest) throws IOException {
    subscriptions.finish();
    conflicts.finish();
    logs.finish();
    batch.at(0);
    collections.recordImport(digest);
    batch.commit();
    destinations.finish();
  }
}
