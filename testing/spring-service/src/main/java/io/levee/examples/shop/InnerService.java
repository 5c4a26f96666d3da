package io.levee.examples.shop;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** A second bean for the cases to call, and the listeners of their events. */
class InnerService {

  /** An event whose work runs in one phase. */
  record Callback(TransactionPhase phase, Runnable work) {}

  @Transactional
  public void required(Runnable work) {
    work.run();
  }

  @Transactional(noRollbackFor = IllegalStateException.class)
  public void noRollback(Runnable work) {
    work.run();
  }

  @Transactional(readOnly = true)
  public void readOnly(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public void requiresNew(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NOT_SUPPORTED)
  public void notSupported(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NESTED)
  public void nested(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.MANDATORY)
  public void mandatory(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NEVER)
  public void never(Runnable work) {
    work.run();
  }

  @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
  public void beforeCommit(Callback event) {
    if (event.phase() == TransactionPhase.BEFORE_COMMIT) {
      event.work().run();
    }
  }

  @TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
  public void afterCommit(Callback event) {
    if (event.phase() == TransactionPhase.AFTER_COMMIT) {
      event.work().run();
    }
  }

  @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
  public void afterRollback(Callback event) {
    if (event.phase() == TransactionPhase.AFTER_ROLLBACK) {
      event.work().run();
    }
  }
}
