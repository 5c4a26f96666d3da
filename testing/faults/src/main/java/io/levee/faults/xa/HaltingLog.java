package io.levee.faults.xa;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.arjuna.state.OutputObjectState;
import com.arjuna.ats.internal.arjuna.objectstore.ShadowNoFileLockStore;
import io.levee.faults.xa.Moment.Step;

/**
 * The coordinator's log on disk, which tells before and after it notes or removes a decision.
 * Public because Narayana makes it from its name.
 */
public final class HaltingLog extends ShadowNoFileLockStore {

  /** Called by Narayana. */
  public HaltingLog(ObjectStoreEnvironmentBean settings) throws ObjectStoreException {
    super(settings);
  }

  @Override
  public boolean write_committed(Uid id, String type, OutputObjectState state)
      throws ObjectStoreException {
    Halt.at(Moment.before(Step.LOG_WRITE));
    boolean written = super.write_committed(id, type, state);
    Halt.at(Moment.after(Step.LOG_WRITE));
    return written;
  }

  @Override
  public boolean remove_committed(Uid id, String type) throws ObjectStoreException {
    Halt.at(Moment.before(Step.LOG_REMOVAL));
    boolean removed = super.remove_committed(id, type);
    Halt.at(Moment.after(Step.LOG_REMOVAL));
    return removed;
  }
}
