// Waits for another thread in a loop without a system call, and prints when each wait has ended.
public class Spin {
  static volatile int turn;

  static void awaitTurn(int round) {
    while (turn < round) Thread.onSpinWait();
  }

  public static void main(String[] words) {
    new Thread(() -> {
      for (int round = 1; round <= 3; round++) {
        java.util.concurrent.locks.LockSupport.parkNanos(300_000_000);
        turn = round;
      }
    }).start();
    for (int round = 1; round <= 3; round++) {
      awaitTurn(round);
      System.out.println(System.nanoTime());
    }
  }
}
