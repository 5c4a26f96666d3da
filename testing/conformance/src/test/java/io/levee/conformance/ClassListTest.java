package io.levee.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ClassListTest {

  @Test
  void everyListedClassIsThereAndEachIsListedOnce() throws Exception {
    ClassList list = ClassList.load();

    assertThat(list.classes()).isNotEmpty();
    for (ListedClass test : list.classes()) {
      Class.forName(test.className(), false, getClass().getClassLoader());
      assertThat(list.leftOut()).doesNotContainKey(test.name());
    }
  }

  @Test
  void aLineSaysHowAClassIsRunAndWhatOfItIsLeftOut() {
    ClassList list =
        ClassList.parse(
            List.of("# a remark", "", "a.B quick cast", "a.B#testC -- asks for D", "a.E -- F"));

    assertThat(list.classes())
        .containsExactly(new ListedClass("a.B", true, false, true, Map.of("testC", "asks for D")));
    assertThat(list.leftOut()).containsExactly(Map.entry("a.E", "F"));
  }

  @Test
  void aLineThatNobodyUnderstandsIsRefused() {
    assertThatThrownBy(() -> ClassList.parse(List.of("a.B slow")))
        .hasMessageContaining("a.B has an unknown marker");
    assertThatThrownBy(() -> ClassList.parse(List.of("a.B", "a.B")))
        .hasMessageContaining("Duplicate entry: a.B");
    assertThatThrownBy(() -> ClassList.parse(List.of("a.B#testC -- asks for D")))
        .hasMessageContaining("List the class before its excluded test");
  }
}
