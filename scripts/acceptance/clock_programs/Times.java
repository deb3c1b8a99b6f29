import java.util.Scanner;
import java.util.concurrent.locks.LockSupport;

/** For each number of milliseconds on its input, prints the time and the length of two waits. */
public class Times {
    public static void main(String[] arguments) throws InterruptedException {
        Scanner input = new Scanner(System.in);
        while (input.hasNextInt()) {
            int milliseconds = input.nextInt();
            long now = System.currentTimeMillis(), start = System.nanoTime();
            long[] parked = {0};
            Thread thread = new Thread(() -> {
                LockSupport.parkUntil(System.currentTimeMillis() + milliseconds);
                parked[0] = System.nanoTime() - start;
            });
            thread.start();
            Thread.sleep(milliseconds);
            long slept = System.nanoTime() - start;
            thread.join();
            System.out.println("wall.now=" + now / 1000 + " wait.sleep=" + slept / 1e9 + " until.park=" + parked[0] / 1e9);
        }
    }
}
