package io.levee.perf.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Parsing the output of {@code -Xlog:gc} and of {@code ss}. */
@Tag("slow")
@Tag("harnesses")
class ProcessOutputTest {

  @Test
  void thePeaksOfTheHeapCanComeFromDifferentCollections() {
    String log =
        """
        [0.004s][info][gc] Using G1
        [1.2s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 400M->30M(512M) 4.1ms
        [2.4s][info][gc] GC(1) Pause Young (Normal) (G1 Evacuation Pause) 250M->120M(512M) 9.3ms
        """;

    assertThat(PeakHeap.of(log)).isEqualTo(new PeakHeap(400, 120));
  }

  @Test
  void trafficCountsBothDirectionsWithoutRetransmissions() {
    String output =
        """
        ESTAB 0 0 127.0.0.1:61700 127.0.0.1:40000
          cubic bytes_sent:150 bytes_retrans:50 bytes_acked:100 bytes_received:2000 segs_out:3
        ESTAB 0 0 127.0.0.1:61700 127.0.0.1:40002
          cubic bytes_received:5 segs_out:1
        """;

    assertThat(TcpTraffic.sum(output)).isEqualTo(2_105);
  }
}
