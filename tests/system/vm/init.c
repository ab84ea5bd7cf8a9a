/* The first process of a guest that holds nothing but ccm: no shell, no library, no other program.
 *
 * It mounts what CASE (from the kernel's command line) leaves it, applies the tarball twice, shows facts, prints how
 * each ended and powers off. The test reads the console. Where there is no ccm, it is the first process of a system
 * that an initramfs with ccm has started, and tells what it finds.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* Runs a program, and returns its peak memory in KiB. */
static long run(const char *label, char *const argv[]) {
    static char *const env[] = {"LANG=C", NULL};
    printf("== %s\n", label);
    fflush(stdout);
    pid_t pid = fork();
    if (pid == 0) {
        execve(argv[0], argv, env);
        perror(argv[0]);
        _exit(127);
    }
    int status = 0;
    struct rusage usage;
    wait4(pid, &status, 0, &usage);
    int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    printf("== %s: exit %d, peak %ld KiB\n", label, code, usage.ru_maxrss);
    fflush(stdout);
    return usage.ru_maxrss;
}

static void show(const char *path) {
    char text[256];
    int in = open(path, O_RDONLY);
    ssize_t got = in < 0 ? -1 : read(in, text, sizeof text - 1);
    if (got >= 0) {
        text[got] = 0;
        struct stat st;
        fstat(in, &st);
        printf("== %s mode %04o: %s", path, st.st_mode & 07777, text);
        close(in);
    } else {
        printf("== %s: absent\n", path);
    }
    fflush(stdout);
}

/* A second of the year 2100, past what 32 bits count. */
#define YEAR_2100 4102444800LL

/* A session with one call in it, and the dates that its record and a file carry. */
static void later(void) {
    char *begin[] = {"/ccm", "session", "new", "--directory", "/run/s", NULL};
    char *call[] = {"/ccm", "ensure", "--session", "/run/s", "exec", "/ccm --version", NULL};
    char *report[] = {"/ccm", "session", "report", "--session", "/run/s", NULL};
    run("session new", begin);
    run("session call", call);
    run("session report", report);
    DIR *records = opendir("/run/s");
    for (struct dirent *entry; records && (entry = readdir(records));) {
        char path[300], line[300];
        snprintf(path, sizeof path, "/run/s/%s", entry->d_name);
        FILE *in = fopen(path, "r");
        while (in && fgets(line, sizeof line, in)) {
            if (strstr(line, "\"timestamp\""))
                printf("== record %s", line);
        }
    }
    struct stat st;
    if (stat("/etc/motd", &st) == 0)
        printf("== /etc/motd is of %s\n", st.st_mtime >= YEAR_2100 ? "2100" : "another time");
}

/* The script of a service, as BusyBox starts them: it runs while there is a file. */
static int service(const char *verb) {
    static const char *const on = "/run/beacon";
    if (strcmp(verb, "start") == 0)
        return open(on, O_CREAT | O_WRONLY, 0600) < 0;
    if (strcmp(verb, "stop") == 0)
        return unlink(on) != 0;
    if (strcmp(verb, "status") == 0)
        return access(on, F_OK) == 0 ? 0 : 3;
    fprintf(stderr, "usage: beacon start|stop|status\n");
    return 1;
}

static void off(void) {
    printf("== done\n");
    fflush(stdout);
    sync();
    reboot(RB_POWER_OFF);
}

/* Applies a manifest to the disk, with no other file system mounted. */
static void repair(void) {
    char *apply[] = {"/ccm", "apply", "--detailed-exitcodes", "--root", "/sysroot", "/repair.yaml", NULL};
    /* The kernel may still be looking for the disk. */
    for (int tries = 600; tries > 0 && mount("/dev/disk", "/sysroot", "ext4", 0, NULL) != 0; tries--)
        usleep(100000);
    run("first", apply);
    run("second", apply);
    printf("== unmounted: %s\n", umount("/sysroot") == 0 ? "yes" : strerror(errno));
    off();
}

/* The number of bytes in /srv/files before the first that differs from what `pack` of the benchmark has written. */
static uint64_t right_bytes(void) {
    static uint64_t words[8192];
    uint64_t count = 0;
    for (int number = 0;; number++) {
        char path[40];
        snprintf(path, sizeof path, "/srv/files/%06d", number);
        FILE *in = fopen(path, "r");
        if (!in)
            return count * 8;
        for (size_t got; (got = fread(words, 8, 8192, in)) > 0;) {
            for (size_t at = 0; at < got; at++, count++) {
                if (words[at] != count / 4)
                    return count * 8;
            }
        }
        fclose(in);
    }
}

/* The number of ccm's private folders in a directory. */
static int private_folders(const char *path) {
    int count = 0;
    DIR *directory = opendir(path);
    for (struct dirent *entry; directory && (entry = readdir(directory));)
        count += strncmp(entry->d_name, "ccm-unpacked-", 13) == 0;
    return count;
}

/* Applies large tarballs from a read-only disk. The root is on another disk, and /tmp and /run are in RAM. */
static void stick(void) {
    mount("tmpfs", "/tmp", "tmpfs", 0, NULL);
    mount("tmpfs", "/run", "tmpfs", 0, "mode=755");
    /* The kernel may still be looking for the disk. */
    for (int tries = 600; tries > 0 && mount("/dev/nvme0n2", "/mnt", "ext4", MS_RDONLY, NULL) != 0; tries--)
        usleep(100000);
    printf("== the stick: %s\n", open("/mnt/new", O_CREAT | O_WRONLY, 0600) < 0 ? strerror(errno) : "writable");
    const char *labels[] = {"first", "second", "compressed"};
    char *tarballs[] = {"/mnt/site.tar", "/mnt/site.tar", "/mnt/site.tgz"};
    int is_small = 1, left = 0;
    for (int at = 0; at < 3; at++) {
        char *apply[] = {"/ccm", "apply", "--detailed-exitcodes", tarballs[at], NULL};
        is_small &= run(labels[at], apply) <= 16 * 1024;
        left += private_folders("/tmp") + private_folders("/run") + private_folders("/var/tmp") + private_folders("/");
    }
    printf("== right bytes: %d MiB\n", (int)(right_bytes() >> 20));
    printf("== within 16 MiB: %s\n", is_small ? "yes" : "no");
    printf("== left behind: %d\n", left);
    off();
}

int main(int argc, char *argv[]) {
    if (getpid() != 1)
        return service(argc > 1 ? argv[1] : "");
    if (access("/ccm", F_OK) != 0) {
        show("/etc/motd");
        printf("== /: %s\n", open("/new", O_CREAT | O_WRONLY, 0600) < 0 ? strerror(errno) : "writable");
        off();
    }
    const char *now = getenv("CASE");
    const char *test = now ? now : "plain";
    printf("== case %s\n", test);
    if (strcmp(test, "repair") == 0)
        repair();
    if (strcmp(test, "noproc") != 0) {
        mount("proc", "/proc", "proc", 0, NULL);
        mount("sysfs", "/sys", "sysfs", 0, NULL);
    }
    if (strcmp(test, "stick") == 0)
        stick();
    if (strcmp(test, "readonly") == 0) {
        mount("tmpfs", "/tmp", "tmpfs", 0, NULL);
        mount(NULL, "/", NULL, MS_REMOUNT | MS_RDONLY, NULL);
    }
    if (strncmp(test, "figures", 7) == 0) {
        char *hundred[] = {"/ccm", "apply", "/hundred.tar.gz", NULL};
        char *thousand[] = {"/ccm", "apply", "/thousand.tar.gz", NULL};
        run("hundred, new", hundred);
        run("hundred", hundred);
        run("thousand, new", thousand);
        run("thousand", thousand);
        off();
    }
    if (strcmp(test, "later") == 0) {
        struct timespec time = {.tv_sec = YEAR_2100};
        printf("== the clock is set: %d\n", clock_settime(CLOCK_REALTIME, &time));
    }
    char *facts[] = {"/ccm", "facts", "host.info.os", NULL};
    char *noop[] = {"/ccm", "apply", "--noop", "/site.tar.gz", NULL};
    char *apply[] = {"/ccm", "apply", "/site.tar.gz", NULL};
    run("facts", facts);
    run("noop", noop);
    run("first", apply);
    run("second", apply);
    show("/etc/motd");
    show("/etc/app/app.conf");
    printf("== the service %s\n", service("status") == 0 ? "runs" : "does not run");
    if (strcmp(test, "later") == 0)
        later();
    off();
    return 0;
}
