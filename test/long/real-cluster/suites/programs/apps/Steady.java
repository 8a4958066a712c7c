/** Makes garbage in a heap of a fixed size. */
public class Steady {
  static volatile Object garbage;

  public static void main(String[] args) throws Exception {
    for (;;) {
      for (int i = 0; i < 100; i++) garbage = new byte[4096];
      Thread.sleep(500);
    }
  }
}
