package io.levee.cli.xa;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;

/**
 * A branch as {@code levee xa list --json} prints it.
 *
 * @param id its name, as the other commands take it
 * @param state the name of its {@link BranchInfo.State}
 * @param preparedAt when it was prepared, in UTC
 * @param endedAt when an operator ended it; left out when nobody did
 * @param operations how many it asked for
 * @param bytes about how many its commit writes; 0 after its end
 * @param part its number, if it is a part of a large transaction
 * @param owner the in-doubt branch that this part belongs to, if any
 * @param parts how many parts follow its outcome, if any
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record BranchFigures(
    String id,
    String state,
    String preparedAt,
    String endedAt,
    int operations,
    long bytes,
    Integer part,
    String owner,
    Integer parts) {

  static BranchFigures of(BranchInfo branch, PartIndex index) {
    int parts = index.partsOf(branch.id()).size();
    return new BranchFigures(
        branch.id().toString(),
        branch.state().name(),
        BranchLine.iso(branch.preparedAtMillis()),
        branch.endedAtMillis().isPresent()
            ? BranchLine.iso(branch.endedAtMillis().getAsLong())
            : null,
        branch.operations(),
        branch.bytes(),
        BranchParts.isPart(branch.id()) ? BranchParts.numberOf(branch.id()) : null,
        index.ownerOf(branch.id()).map(BranchId::toString).orElse(null),
        parts > 0 ? parts : null);
  }
}
