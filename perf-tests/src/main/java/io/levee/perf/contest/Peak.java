package io.levee.perf.contest;

import io.levee.perf.result.Result;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import java.util.List;

/**
 * The reference rate for all peers of a paced trial: the median throughput of one peer in an
 * earlier trial of the same run.
 *
 * @param trial the earlier trial; of its settings, the one that the paced setting includes is used
 * @param of the reference peer
 */
public record Peak(String trial, String of) {

  public Peak {
    if (trial == null || of == null) {
      throw new IllegalArgumentException("'peak' needs 'trial' and 'of'");
    }
  }

  /** Rejects a reference that {@code earlier} will not measure, before anything runs. */
  void requireIn(List<Trial> earlier, Setting paced) {
    boolean measured =
        earlier.stream()
            .filter(each -> each.name().equals(trial) && each.present().contains(of))
            .flatMap(each -> each.settings().stream())
            .anyMatch(setting -> paced.has(setting.values()));
    if (!measured) {
      throw new IllegalArgumentException(
          "'peak' needs an earlier trial '%s' with the peer '%s' and settings that are part of '%s'"
              .formatted(trial, of, paced));
    }
  }

  /** In operations per second, rounded up. */
  long perSecond(List<Result> earlier, Setting paced) {
    return earlier.stream()
        .filter(result -> result.trial().equals(trial) && paced.has(result.setting().values()))
        .flatMap(result -> result.figure(of, Turn.PER_SECOND).stream())
        .map(rate -> (long) Math.ceil(rate.median()))
        .findFirst()
        .orElseThrow();
  }
}
