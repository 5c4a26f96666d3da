package io.levee.narayana.recovery;

import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecordWrappingPlugin;
import io.levee.dtx.narayana.ResourceNames;
import io.levee.narayana.jdbc.DatabaseBranch;
import java.util.Optional;
import java.util.function.Supplier;
import javax.transaction.xa.XAResource;

/**
 * Logs each resource's name, and a database's location or a store's id. Those go into the field for
 * the product's version, which 1.0.0 leaves empty and ignores.
 */
public final class LocationLogger implements XAResourceRecordWrappingPlugin {

  private final ResourceNames names = new ResourceNames();
  private final Supplier<Optional<StoreIds>> stores;

  /** {@code stores} returns those of the calling thread's transaction. */
  public LocationLogger(Supplier<Optional<StoreIds>> stores) {
    this.stores = stores;
  }

  @Override
  public void transcribeWrapperData(XAResourceRecord entry) {
    names.transcribeWrapperData(entry);
    if (entry.value() instanceof DatabaseBranch branch) {
      entry.setProductVersion(branch.loggedLocation());
    } else {
      stores
          .get()
          .flatMap(known -> known.loggedForm(entry.getJndiName()))
          .ifPresent(entry::setProductVersion);
    }
  }

  @Override
  public Integer getEISName(XAResource resource) {
    return names.getEISName(resource);
  }

  @Override
  public String getEISName(Integer number) {
    return names.getEISName(number);
  }
}
