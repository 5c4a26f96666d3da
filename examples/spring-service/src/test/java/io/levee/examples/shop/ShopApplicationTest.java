package io.levee.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.TestPropertySource;

/** Spring keeps both contexts open. Each has its own store and its own database. */
@Tag("slow")
@SpringBootTest
class ShopApplicationTest {
  @Autowired OrderService orders;
  @Autowired JdbcTemplate jdbc;

  private static List<Long> booked(JdbcTemplate jdbc) {
    return jdbc.queryForList("select order_id from bookings", Long.class);
  }

  @Test
  void anOrderIsBookedOnce() {
    orders.place(1, 1, 3);
    assertThatThrownBy(() -> orders.place(1, 1, 3))
        .isInstanceOf(DataIntegrityViolationException.class);

    await().untilAsserted(() -> assertThat(booked(jdbc)).containsExactly(1L));
    assertThat(jdbc.queryForObject("select quantity from stock where product = 1", Long.class))
        .isEqualTo(997);
  }

  @Nested
  @TestPropertySource(
      properties = {
        "spring.main.lazy-initialization=true",
        "spring.flyway.user=shop",
        "spring.jpa.hibernate.ddl-auto=none"
      })
  class SecondContext {
    @Test
    void consumesItsOwnJobs(@Autowired OrderService ownOrders, @Autowired JdbcTemplate ownJdbc) {
      ownOrders.place(2, 1, 5);

      await().untilAsserted(() -> assertThat(booked(ownJdbc)).containsExactly(2L));
    }
  }
}
