package io.levee.cli.xa;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.activemq.StoredHeader;
import io.levee.activemq.schema.BranchParts;
import io.levee.cli.admin.StoreFigures;
import io.levee.store.BranchId;
import io.levee.store.BranchOperation;

/** An operation as {@code levee xa show --json} prints it. What does not apply is left out. */
@JsonInclude(JsonInclude.Include.NON_NULL)
record OperationFigures(
    int ordinal,
    String kind,
    String place,
    String position,
    String subscription,
    String target,
    String messageId,
    long bytes,
    Integer part) {

  static OperationFigures of(BranchOperation operation, BranchId branch) {
    return new OperationFigures(
        operation.ordinal(),
        operation.kind().name(),
        operation.place(),
        operation.position().map(Object::toString).orElse(null),
        operation.subscription().map(StoreFigures::readable).orElse(null),
        operation.target().map(Object::toString).orElse(null),
        operation.header().flatMap(StoredHeader::messageId).orElse(null),
        operation.bytes(),
        BranchParts.isPart(branch) ? BranchParts.numberOf(branch) : null);
  }
}
