package io.levee.testkit;

import io.levee.testkit.contract.CollectionContract;
import io.levee.testkit.contract.ConcurrencyContract;
import io.levee.testkit.contract.DiskUseContract;
import io.levee.testkit.contract.LifecycleContract;
import io.levee.testkit.contract.TransactionContract;
import io.levee.testkit.contract.jmstopic.RetainedContract;
import io.levee.testkit.contract.jmstopic.SubscriptionContract;
import io.levee.testkit.contract.jmstopic.SubscriptionStartContract;
import io.levee.testkit.contract.jmstopic.TopicContract;
import io.levee.testkit.contract.logtopic.CompactionContract;
import io.levee.testkit.contract.logtopic.DeduplicationContract;
import io.levee.testkit.contract.logtopic.DelayedAppendContract;
import io.levee.testkit.contract.logtopic.GroupContract;
import io.levee.testkit.contract.logtopic.GroupTroubleContract;
import io.levee.testkit.contract.logtopic.LogContract;
import io.levee.testkit.contract.logtopic.LogRetentionContract;
import io.levee.testkit.contract.logtopic.NamedReaderContract;
import io.levee.testkit.contract.logtopic.PublicAppendContract;
import io.levee.testkit.contract.logtopic.SequenceContract;
import io.levee.testkit.contract.logtopic.TailContract;
import io.levee.testkit.contract.logtopic.TopicConsumerContract;
import io.levee.testkit.contract.queue.AcknowledgeContract;
import io.levee.testkit.contract.queue.BlockingReceiveContract;
import io.levee.testkit.contract.queue.BrowseContract;
import io.levee.testkit.contract.queue.CrashingJobContract;
import io.levee.testkit.contract.queue.DeadLetterContract;
import io.levee.testkit.contract.queue.DelayEditContract;
import io.levee.testkit.contract.queue.DelayedJobBranchContract;
import io.levee.testkit.contract.queue.DelayedJobContract;
import io.levee.testkit.contract.queue.DestinationContract;
import io.levee.testkit.contract.queue.EnqueueContract;
import io.levee.testkit.contract.queue.ExpiryContract;
import io.levee.testkit.contract.queue.IdentityContract;
import io.levee.testkit.contract.queue.LargeBodyContract;
import io.levee.testkit.contract.queue.LeaseContract;
import io.levee.testkit.contract.queue.MoveContract;
import io.levee.testkit.contract.queue.PurgeContract;
import io.levee.testkit.contract.queue.QueueConsumerContract;
import io.levee.testkit.contract.queue.StoredBackoffContract;
import io.levee.testkit.contract.xa.BranchContract;
import io.levee.testkit.contract.xa.BranchEffectContract;
import io.levee.testkit.contract.xa.BranchWorkContract;
import org.junit.jupiter.api.Nested;

/**
 * The tests that every {@link io.levee.store.MessageStore} must pass, with one nested class per
 * feature. Extend it and implement {@link #newFixture}.
 */
public abstract class MessageStoreContract {

  /** Returns a new fixture without stored data. The calling test closes it. */
  protected abstract StoreFixture newFixture();

  @Nested
  class Destinations extends DestinationContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Enqueuing extends EnqueueContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Identities extends IdentityContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Browsing extends BrowseContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Acknowledging extends AcknowledgeContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Leases extends LeaseContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class BlockingReceives extends BlockingReceiveContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class QueueConsumers extends QueueConsumerContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class DelayedJobs extends DelayedJobContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class DelayEdits extends DelayEditContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class DelayedJobsInBranches extends DelayedJobBranchContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class StoredBackoffs extends StoredBackoffContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class CrashingJobs extends CrashingJobContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Moving extends MoveContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class DeadLetters extends DeadLetterContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Expiry extends ExpiryContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Purging extends PurgeContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class RetainedValues extends RetainedContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Collecting extends CollectionContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Logs extends LogContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class LogCompaction extends CompactionContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class LogRetention extends LogRetentionContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class NamedReaders extends NamedReaderContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Groups extends GroupContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class GroupsInTrouble extends GroupTroubleContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class TopicConsumers extends TopicConsumerContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Deduplication extends DeduplicationContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Sequences extends SequenceContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class DelayedAppends extends DelayedAppendContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class PublicAppends extends PublicAppendContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Tails extends TailContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class LargeBodies extends LargeBodyContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Subscriptions extends SubscriptionContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class SubscriptionStarts extends SubscriptionStartContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Topics extends TopicContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Transactions extends TransactionContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Concurrency extends ConcurrencyContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Lifecycle extends LifecycleContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class Branching extends BranchContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class BranchWorking extends BranchWorkContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class BranchEffects extends BranchEffectContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }

  @Nested
  class DiskUses extends DiskUseContract {
    @Override
    public StoreFixture newFixture() {
      return MessageStoreContract.this.newFixture();
    }
  }
}
